#include "goakt/plugin/http_client/internal/transfer_loop.h"

#include "goakt/base/async/thread.h"
#include "goakt/base/limits.h"
#include "goakt/base/mutex.h"

#include <algorithm>
#include <array>
#include <functional>
#include <span>
#include <sys/epoll.h>
#include <sys/eventfd.h>
#include <sys/resource.h>
#include <unistd.h>
#include <utility>

namespace goakt::http_client {

namespace {

// The listeners may use three quarters of the descriptors.
std::size_t transfer_limit() {
  constexpr rlim_t kMaxTransfers = 10'000;
  rlimit files{};
  return ::getrlimit(RLIMIT_NOFILE, &files) == 0 ? std::min(kMaxTransfers, files.rlim_cur / 8)
                                                 : kMaxTransfers;
}

}  // namespace

// The tasks that other threads have for the loop. The first one signals the descriptor,
// which is watched for edges and so is never read.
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
      }) {
  curl_multi_setopt(multi_, CURLMOPT_SOCKETFUNCTION, &watch);
  curl_multi_setopt(multi_, CURLMOPT_SOCKETDATA, this);
  // Idle connections count too. The oldest of them makes room for a new one.
  curl_multi_setopt(multi_, CURLMOPT_MAX_TOTAL_CONNECTIONS, static_cast<long>(max_transfers_));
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

// A server gets at most four fifths of what the others leave, so a slow one cannot shut them out.
void TransferLoop::admit(Transfer& transfer) {
  std::unordered_set<Transfer*>& of_server = admitted_[transfer.server()];
  const std::size_t open = unresolved_.size() + running_.size();
  if (at_limit(Limit::outgoing_requests, of_server.size() >= 4 * (max_transfers_ - open)))
    return transfer.fail({ErrorCode::overloaded,
                          "the node is already sending " + std::to_string(open) +
                              " requests; lower the concurrency of its activities, or raise its "
                              "limit on open files"});
  of_server.insert(&transfer);
  connect(transfer);
}

void TransferLoop::connect(Transfer& transfer) {
  if (!transfer.host_name().empty()) {
    const Addresses* const addresses = names_.find(transfer.host_name());
    if (addresses == nullptr) return unresolved_.push_back(&transfer);
    transfer.use_addresses(*addresses);
  }
  if (const CURLMcode code = curl_multi_add_handle(multi_, transfer.handle()))
    return transfer.fail({ErrorCode::internal, curl_multi_strerror(code)});
  running_.insert(&transfer);
}

void TransferLoop::on_lookup(const std::string& name, const Result<Addresses>& addresses) {
  names_.finish_lookup(name, addresses);
  for (Transfer* const transfer : std::exchange(unresolved_, {})) {
    if (!addresses && transfer->host_name() == name)
      transfer->fail({addresses.error().code(),
                      "the host name was not resolved: " + addresses.error().message()});
    else
      connect(*transfer);
  }
}

void TransferLoop::remove(Transfer& transfer) {
  if (running_.erase(&transfer) != 0)
    curl_multi_remove_handle(multi_, transfer.handle());
  else
    std::erase(unresolved_, &transfer);
  std::unordered_set<Transfer*>& of_server = admitted_[transfer.server()];
  of_server.erase(&transfer);
  if (of_server.empty()) admitted_.erase(transfer.server());
}

}  // namespace goakt::http_client
