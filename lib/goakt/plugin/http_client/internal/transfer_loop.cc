#include "goakt/plugin/http_client/internal/transfer_loop.h"

#include "goakt/base/async/thread.h"
#include "goakt/base/limits.h"
#include "goakt/base/mutex.h"
#include "goakt/durable/activities/activity_context.h"
#include "goakt/net/own_ports.h"

#include <algorithm>
#include <array>
#include <chrono>
#include <functional>
#include <span>
#include <sys/epoll.h>
#include <sys/eventfd.h>
#include <sys/resource.h>
#include <unistd.h>
#include <utility>

namespace goakt::http_client {

namespace {

constexpr Duration kPoolSweepInterval = std::chrono::seconds(1);

// The listeners may use three quarters of the descriptors. Idle connections can add half of this.
std::size_t transfer_limit() {
  constexpr rlim_t kMaxTransfers = 10'000;
  rlimit files{};
  return ::getrlimit(RLIMIT_NOFILE, &files) == 0 ? std::min(kMaxTransfers, files.rlim_cur / 8)
                                                 : kMaxTransfers;
}

// Any name may lead the proxy back to this machine, for which the unspecified address stands.
bool may_leave_name_to_proxy(const http::Url& url, const internal::Destinations& destinations) {
  constexpr IpAddress kThisMachine{};
  if (!destinations.trusts_name(url.host, url.port)) return false;
  return !net::is_own_port(kThisMachine, url.port) ||
         destinations.check({url.host, kThisMachine, url.port, true}).has_value();
}

}  // namespace

// Queues the tasks that other threads post to the loop. A task that finds the queue empty wakes the
// loop through an eventfd. The eventfd is never read, because epoll watches it in edge-triggered
// mode.
class TransferLoop::Inbox {
 public:
  ~Inbox() { ::close(descriptor); }

  void post(std::function<void()> task) {
    MutexLock lock(mutex_);
    tasks_.push_back(std::move(task));
    if (tasks_.size() > 1) return;
    lock.unlock();  // The woken thread would wait for it.
    ::eventfd_write(descriptor, 1);
  }

  std::vector<std::function<void()>> take() {
    MutexLock lock(mutex_);
    return std::exchange(tasks_, {});
  }

  const int descriptor = ::eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK);

 private:
  Mutex mutex_;
  std::vector<std::function<void()>> tasks_ GOAKT_GUARDED_BY(mutex_);
};

Result<std::unique_ptr<TransferLoop>> TransferLoop::open() {
  std::unique_ptr<TransferLoop> loop(new TransferLoop);
  if (loop->multi_ == nullptr || loop->epoll_ < 0 || loop->inbox_->descriptor < 0)
    return fail(ErrorCode::overloaded,
                "the HTTP client cannot start: the process has too many open files");
  epoll_event signal{.events = EPOLLIN | EPOLLET, .data = {.fd = loop->inbox_->descriptor}};
  ::epoll_ctl(loop->epoll_, EPOLL_CTL_ADD, loop->inbox_->descriptor, &signal);
  GOAKT_TRY(loop->thread_, start_thread("goakt-outbound", ThreadRole::shared,
                                        [self = loop.get()] { self->run(); }));
  return loop;
}

TransferLoop::TransferLoop()
    : inbox_(std::make_shared<Inbox>()),
      epoll_(::epoll_create1(EPOLL_CLOEXEC)),
      max_transfers_(transfer_limit()),
      multi_(http::make_curl_multi()),
      names_([this, inbox = inbox_](const std::string& name, Result<Addresses> addresses) {
        const auto result = std::make_shared<Result<Addresses>>(std::move(addresses));
        inbox->post([this, name, result] { on_lookup(name, *result); });
      }),
      pools_(max_transfers_ / 2) {
  curl_multi_setopt(multi_, CURLMOPT_SOCKETFUNCTION, &watch);
  curl_multi_setopt(multi_, CURLMOPT_SOCKETDATA, this);
  // By default, libcurl closes idle connections as soon as there are few requests.
  curl_multi_setopt(multi_, CURLMOPT_MAXCONNECTS, static_cast<long>(max_transfers_));
}

TransferLoop::~TransferLoop() {
  inbox_->post([this] { is_stopped_ = true; });
  if (thread_.joinable()) thread_.join();
  curl_multi_cleanup(multi_);
  ::close(epoll_);
}

void TransferLoop::add(Transfer& transfer) {
  inbox_->post([this, &transfer] { admit(transfer); });
}

void TransferLoop::dispose(std::unique_ptr<Transfer> transfer) {
  if (transfer->is_finished()) return;
  inbox_->post([this, released = transfer.release()] {
    const std::unique_ptr<Transfer> owned(released);
    remove(*owned);
  });
}

void TransferLoop::run() {
  while (!is_stopped_) {
    wait_and_transfer();
    run_timers();
    for (const auto& task : inbox_->take()) task();
    // This also sends the requests that were just added.
    int still_running = 0;
    curl_multi_socket_action(multi_, CURL_SOCKET_TIMEOUT, 0, &still_running);
    report_finished();
  }
}

void TransferLoop::wait_and_transfer() {
  long timeout = -1;
  curl_multi_timeout(multi_, &timeout);
  const TimePoint due =
      std::min(names_.next_deadline(), pools_.is_empty() ? TimePoint::max() : next_sweep_);
  if (due != TimePoint::max()) {
    const Duration left = std::max(due - SystemClock::instance().now(), Duration::zero());
    const long own = std::chrono::ceil<std::chrono::milliseconds>(left).count();
    timeout = timeout < 0 ? own : std::min(timeout, own);
  }
  std::array<epoll_event, 64> events{};
  const int count =
      ::epoll_wait(epoll_, events.data(), int{events.size()}, static_cast<int>(timeout));
  int still_running = 0;
  for (const epoll_event& event : std::span(events).first(std::size_t(std::max(count, 0)))) {
    if (event.data.fd == inbox_->descriptor) continue;
    // After an error, the next read or write tells its cause.
    const int ready =
        ((event.events & (EPOLLIN | EPOLLERR | EPOLLHUP)) != 0 ? CURL_CSELECT_IN : 0) |
        ((event.events & EPOLLOUT) != 0 ? CURL_CSELECT_OUT : 0);
    curl_multi_socket_action(multi_, event.data.fd, ready, &still_running);
  }
}

void TransferLoop::report_finished() {
  int left = 0;
  while (const CURLMsg* const message = curl_multi_info_read(multi_, &left)) {
    Transfer& transfer = Transfer::of(message->easy_handle);
    const CURLcode code = message->data.result;
    remove(transfer);
    transfer.finish(code);
  }
}

void TransferLoop::run_timers() {
  const TimePoint now = SystemClock::instance().now();
  if (now >= next_sweep_) {
    pools_.retire_old();
    next_sweep_ = now + kPoolSweepInterval;
  }
  if (now < names_.next_deadline()) return;
  names_.forget_deadline();
  for (const Unresolved& one : std::exchange(unresolved_, {})) connect(*one.transfer);
}

int TransferLoop::watch(CURL*, curl_socket_t socket, int interest, void* self, void*) {
  const int epoll = static_cast<TransferLoop*>(self)->epoll_;
  epoll_event event{};
  event.data.fd = socket;
  if ((interest & CURL_POLL_IN) != 0) event.events |= EPOLLIN;
  if ((interest & CURL_POLL_OUT) != 0) event.events |= EPOLLOUT;
  // If the kernel refuses a socket, its attempt times out. An error would end all transfers.
  if (interest == CURL_POLL_REMOVE)
    ::epoll_ctl(epoll, EPOLL_CTL_DEL, socket, nullptr);
  else if (::epoll_ctl(epoll, EPOLL_CTL_ADD, socket, &event) != 0)
    ::epoll_ctl(epoll, EPOLL_CTL_MOD, socket, &event);
  return 0;
}

// A server gets at most four fifths of what the others leave, and a kind nine tenths, so neither a
// slow server nor a kind that calls many can shut the others out.
void TransferLoop::admit(Transfer& transfer) {
  const std::size_t open = admitted_.size();
  const std::size_t left = max_transfers_ - open;
  const auto count = [](const auto& counts, const std::string& key) {
    const auto found = counts.find(key);
    return found != counts.end() ? found->second : 0;
  };
  if (at_limit(Limit::outgoing_requests,
               count(admitted_of_server_, transfer.server()) >= 4 * left ||
                   count(admitted_of_kind_, transfer.kind()) >= 9 * left))
    return transfer.fail({ErrorCode::overloaded,
                          "the node is already sending " + std::to_string(open) +
                              " requests; lower the concurrency of its activities, or raise its "
                              "limit on open files"});
  admitted_.emplace(&transfer, std::nullopt);
  ++admitted_of_server_[transfer.server()];
  ++admitted_of_kind_[transfer.kind()];
  connect(transfer);
}

// libcurl gets only addresses that have been checked, and looks up no name itself.
void TransferLoop::connect(Transfer& transfer) {
  const http::Url& url = transfer.url();
  const internal::Destinations& destinations = transfer.destinations();
  const bool has_name = !parse_ip_address(url.host);
  if (Status named = has_name ? destinations.check_name(url.host, url.port) : Status(); !named)
    return reject(transfer, final_error(std::move(named).error()));

  std::optional<Addresses> addresses;
  // Where a proxy is the only way out, the node often cannot resolve the names of the outside.
  if (!(transfer.is_proxied() && has_name && may_leave_name_to_proxy(url, destinations))) {
    addresses = addresses_or_wait(transfer, url.host);
    if (!addresses) return;
    Result<Addresses> allowed = transfer.allowed_among(*addresses);
    if (!allowed) return reject(transfer, std::move(allowed).error());
    addresses = *std::move(allowed);
  }
  if (transfer.is_proxied()) addresses = addresses_or_wait(transfer, transfer.peer().host);
  if (!addresses) return;

  transfer.use_addresses(*addresses);
  admitted_.at(&transfer) =
      pools_.attach(transfer.handle(), transfer.server(), *std::move(addresses));
  if (const CURLMcode code = curl_multi_add_handle(multi_, transfer.handle()))
    reject(transfer, {ErrorCode::internal, curl_multi_strerror(code)});
}

std::optional<Addresses> TransferLoop::addresses_or_wait(Transfer& transfer,
                                                         const std::string& host) {
  if (const auto address = parse_ip_address(host)) return Addresses{net::Endpoint::v6(*address, 0)};
  if (const Addresses* const known = names_.find(host, transfer.kind())) return *known;
  unresolved_.push_back({&transfer, host});
  return std::nullopt;
}

void TransferLoop::on_lookup(const std::string& name, const Result<Addresses>& addresses) {
  const bool is_resolved = names_.finish_lookup(name, addresses);
  for (const auto& [transfer, awaited] : std::exchange(unresolved_, {})) {
    if (!is_resolved && awaited == name)
      reject(*transfer, {addresses.error().code(),
                         "the host name was not resolved: " + addresses.error().message()});
    else
      connect(*transfer);
  }
}

void TransferLoop::reject(Transfer& transfer, Error error) {
  remove(transfer);
  transfer.fail(std::move(error));
}

void TransferLoop::remove(Transfer& transfer) {
  const auto admitted = admitted_.extract(&transfer);
  if (admitted.empty()) return;
  if (const std::optional<ConnectionPools::Lease>& pool = admitted.mapped()) {
    curl_multi_remove_handle(multi_, transfer.handle());
    pools_.detach(transfer.handle(), *pool, transfer.status() != 0);
    // A gateway at a former address of the service may still respond, but only with errors.
    if (transfer.status() == 0 || transfer.status() >= 500) names_.doubt(transfer.peer().host);
  } else {
    std::erase_if(unresolved_, [&](const Unresolved& one) { return one.transfer == &transfer; });
  }
  if (--admitted_of_server_[transfer.server()] == 0) admitted_of_server_.erase(transfer.server());
  --admitted_of_kind_[transfer.kind()];
}

}  // namespace goakt::http_client
