#include "goakt/cluster/discovery/peer_finder.h"

#include "goakt/base/async/completion.h"
#include "goakt/base/async/task_thread.h"
#include "goakt/base/backoff.h"
#include "goakt/base/mutex.h"
#include "goakt/base/random.h"
#include "goakt/cluster/discovery/address_resolver.h"
#include "goakt/net/abandonable_pool.h"

#include <algorithm>
#include <deque>
#include <utility>

namespace goakt::discovery {

using namespace std::chrono_literals;

namespace {

// Providers have shorter timeouts of their own.
constexpr Duration kCallTimeout = 30s;
constexpr Duration kRemoveTimeout = 5s;
constexpr Backoff kRetryDelay{.initial = 500ms, .max = 10s};
// Several changes in a row lead to one search, so that the start of many nodes does not overload
// the server. Newcomers find the others, so nobody waits for this.
constexpr Duration kMinInterval = 1s;
// A call that begins just when it is cancelled may not notice.
constexpr Duration kCancelInterval = 50ms;
// A provider whose call has not ended this long after cancel() is left behind, unless it still has
// to remove the record of this node.
constexpr Duration kCancelGrace = 1s;

// Nodes that have started at the same time do not ask the server at the same time for ever.
Duration with_jitter(Duration delay) {
  return std::chrono::duration_cast<Duration>(delay * (0.75 + Rng::local().uniform() / 2));
}

// Returns true if the next call will probably fail too.
bool is_server_absent(const Error& error) {
  return error.is(ErrorCode::unreachable) || error.is(ErrorCode::connection_lost) ||
         error.is(ErrorCode::request_timeout);
}

// The result of one search of a provider.
struct Answer {
  std::vector<std::string> addresses = {};
  std::vector<net::Endpoint> endpoints = {};
  Deletions deleted = {};
  // The provider has not found anything, so the previous addresses remain valid.
  bool is_empty = true;
  bool is_published = true;
  // The first error. There may be addresses nevertheless.
  std::optional<Error> error = {};

  void add_error(Error other) {
    if (!error) error = std::move(other);
  }
};

// Publishes this node and finds others.
Answer search(Provider& provider, AddressResolver& resolver, std::uint16_t default_port) {
  Answer answer;
  if (Status published = provider.publish(kCallTimeout); !published) {
    answer.is_published = false;
    answer.add_error(std::move(published).error());
    if (is_server_absent(*answer.error)) return answer;
  }
  auto found = provider.find(kCallTimeout);
  if (!found) {
    answer.add_error(std::move(found).error());
    return answer;
  }
  answer.addresses = *std::move(found);
  AddressResolver::Resolved resolved = resolver.resolve(answer.addresses, default_port);
  answer.endpoints = std::move(resolved.endpoints);
  if (resolved.error) answer.add_error(*std::move(resolved.error));
  answer.is_empty = answer.endpoints.empty();
  return answer;
}

}  // namespace

// Runs one fixed set of discovery providers, each on its own thread, and reports the addresses that
// they find. This object may outlive the PeerFinder, but it invokes no callback after stop().
class PeerFinder::Search : public std::enable_shared_from_this<Search> {
 public:
  // `known` are the addresses that were reported before, if any.
  Search(const PeerFinderOptions& options, std::vector<std::unique_ptr<Provider>> providers,
         std::optional<std::vector<net::Endpoint>> known);

  Search(const Search&) = delete;
  Search& operator=(const Search&) = delete;

  // Must be called before the destruction.
  void stop();
  std::vector<ProviderStatus> status() const;

  std::optional<std::vector<net::Endpoint>> reported() const {
    MutexLock lock(mutex_);
    return reported_;
  }

 private:
  struct Source {
    std::unique_ptr<Provider> provider;
    // Copies, because a provider is called by one thread at a time.
    std::string name;
    bool publishes = false;
    bool was_ever_published = false;
    unsigned failures = 0;  // in a row
    AddressResolver resolver;
    Completion<> withdrawn;
    TaskThread thread{"goakt-discovery"};

    // Guarded by mutex_.
    ProviderStatus status = {};
    std::vector<net::Endpoint> endpoints = {};
    // The last search was complete.
    bool has_answered = false;
  };

  // Runs on the thread of the source, and returns the pause before the next search.
  Duration step(Source& source);
  void record(Source& source, Answer& answer);
  // Ends the search of the source, and removes the record of this node.
  void withdraw(Source& source);
  // Calls on_found() if there is something new.
  void report() GOAKT_REQUIRES(mutex_);

  bool is_starting() const { return SystemClock::instance().now() < startup_end_; }

  const Duration interval_;
  const Logger log_;
  const std::function<void(const std::vector<net::Endpoint>&)> on_found_;
  const std::function<void(const Deletions&)> on_deleted_;
  const net::Endpoint self_;
  const TimePoint startup_end_;
  std::deque<Source> sources_;

  mutable Mutex mutex_;
  bool is_stopped_ GOAKT_GUARDED_BY(mutex_) = false;
  // The addresses that on_found() was called with.
  std::optional<std::vector<net::Endpoint>> reported_ GOAKT_GUARDED_BY(mutex_);
};

PeerFinder::Search::Search(const PeerFinderOptions& options,
                           std::vector<std::unique_ptr<Provider>> providers,
                           std::optional<std::vector<net::Endpoint>> known)
    : interval_(options.interval),
      log_(options.log),
      on_found_(options.on_found),
      on_deleted_(options.on_deleted),
      self_(net::Endpoint::parse(options.self.address).value_or(net::Endpoint())),
      startup_end_(SystemClock::instance().now() +
                   (known ? Duration::zero() : options.startup_window)),
      reported_(std::move(known)) {
  for (auto& provider : providers) {
    Source& source = sources_.emplace_back();
    source.provider = std::move(provider);
    source.status.provider = source.name = source.provider->name();
    source.publishes = source.provider->publishes();
    if (reported_) source.endpoints = *reported_;
  }
  // The threads read all sources.
  for (Source& source : sources_) source.thread.repeat([this, &source] { return step(source); });
}

Duration PeerFinder::Search::step(Source& source) {
  Answer answer = search(*source.provider, source.resolver, self_.port());
  if (answer.is_published) source.was_ever_published = true;
  // A call that was cancelled has not failed.
  if (source.thread.is_stop_requested()) return {};
  const bool is_complete = !answer.error && (!answer.is_empty || !is_starting());
  // After an error, it is unknown whether a new node has the address of a deleted one.
  if (!answer.error) answer.deleted = source.provider->deletions();
  record(source, answer);
  source.failures = is_complete ? 0 : source.failures + 1;
  if (is_complete) source.provider->wait_for_change(with_jitter(interval_));
  const Duration pause =
      with_jitter(is_complete ? kMinInterval : kRetryDelay.after(source.failures));
  // The start must end on time.
  const TimePoint now = SystemClock::instance().now();
  return now < startup_end_ ? std::min(pause, startup_end_ - now) : pause;
}

void PeerFinder::Search::record(Source& source, Answer& answer) {
  const WallTime now = SystemClock::instance().wall();
  const std::string_view provider = source.name;
  MutexLock lock(mutex_);
  if (is_stopped_) return;
  ProviderStatus& status = source.status;
  if (answer.error) {
    std::string message = answer.error->message();
    if (!status.failing_since || message != status.last_error)
      log_.log(LogLevel::warn, "discovery failed, retrying", *answer.error,
               {{"provider", provider}});
    if (!status.failing_since) status.failing_since = now;
    status.last_error = std::move(message);
    status.published_since.reset();
  } else {
    if (status.failing_since)
      log_.info("discovery works again",
                {{"provider", provider}, {"after", now - *status.failing_since}});
    status.failing_since.reset();
    status.last_success = now;
    if (source.publishes && !status.published_since) status.published_since = now;
  }
  if (!answer.is_empty) {
    status.addresses = std::move(answer.addresses);
    source.endpoints = std::move(answer.endpoints);
  }
  source.has_answered = !answer.error && !answer.is_empty;
  report();
  if (!answer.deleted.addresses.empty()) on_deleted_(answer.deleted);
}

void PeerFinder::Search::report() {
  std::vector<net::Endpoint> all;
  for (const Source& source : sources_)
    all.insert(all.end(), source.endpoints.begin(), source.endpoints.end());
  std::sort(all.begin(), all.end());
  all.erase(std::unique(all.begin(), all.end()), all.end());
  if (!reported_) {
    const bool has_peer = std::any_of(all.begin(), all.end(),
                                      [this](const net::Endpoint& one) { return one != self_; });
    const bool has_answers = std::all_of(sources_.begin(), sources_.end(),
                                         [](const Source& source) { return source.has_answered; });
    if (!has_peer && !has_answers) {
      if (is_starting()) return;
      log_.warn("no other node was found; this node continues alone and keeps searching");
    }
  }
  if (reported_ == all) return;
  reported_ = all;
  on_found_(all);
}

void PeerFinder::Search::withdraw(Source& source) {
  source.resolver.cancel();
  do {
    source.provider->cancel();
  } while (!source.thread.stop(SystemClock::instance().now() + kCancelInterval));
  if (!source.publishes) return;
  // A registration without a response may have been applied, so the removal is always attempted.
  const Status removed = source.provider->remove(kRemoveTimeout);
  if (!removed && source.was_ever_published)
    log_.log(LogLevel::warn, "this node was not withdrawn; its record remains until it expires",
             removed.error(), {{"provider", source.name}});
}

void PeerFinder::Search::stop() {
  {
    MutexLock lock(mutex_);
    if (std::exchange(is_stopped_, true)) return;
  }
  // A server that does not respond must not delay the withdrawal from the others. A provider may
  // also be stuck in a lookup, which cancel() cannot end; its withdrawal then keeps this object.
  net::AbandonablePool withdrawals(sources_.size());
  const TimePoint begin = SystemClock::instance().now();
  for (Source& source : sources_) {
    source.thread.request_stop();
    withdrawals.submit([self = shared_from_this(), &source] {
      self->withdraw(source);
      source.withdrawn.finish({});
    });
  }
  // If the operating system has refused all threads, this one does the work.
  if (withdrawals.threads() == 0) return withdrawals.finish();
  bool have_all_ended = true;
  for (Source& source : sources_) {
    const TimePoint end = begin + kCancelGrace + (source.publishes ? kRemoveTimeout : Duration());
    if (source.withdrawn.wait_for(end - SystemClock::instance().now())) continue;
    have_all_ended = false;
    log_.warn("a provider has not stopped in time, and is no longer awaited",
              {{"provider", source.name}});
  }
  if (have_all_ended) withdrawals.finish();
}

std::vector<ProviderStatus> PeerFinder::Search::status() const {
  MutexLock lock(mutex_);
  std::vector<ProviderStatus> all;
  for (const Source& source : sources_) all.push_back(source.status);
  return all;
}

class PeerFinder::Impl {
 public:
  explicit Impl(PeerFinderOptions options)
      : options_(std::move(options)),
        search_(std::make_shared<Search>(options_, std::exchange(options_.providers, {}),
                                         std::nullopt)) {}

  ~Impl() { stop(); }

  void stop() {
    MutexLock lock(change_mutex_);
    is_stopped_ = true;
    search()->stop();
  }

  void set_providers(std::vector<std::unique_ptr<Provider>> providers) {
    MutexLock lock(change_mutex_);
    if (is_stopped_) return;
    const auto previous = search();
    previous->stop();
    auto next = std::make_shared<Search>(options_, std::move(providers), previous->reported());
    MutexLock search_lock(mutex_);
    search_ = std::move(next);
  }

  std::shared_ptr<Search> search() const {
    MutexLock lock(mutex_);
    return search_;
  }

 private:
  // Held for a whole change of the providers.
  Mutex change_mutex_;
  bool is_stopped_ GOAKT_GUARDED_BY(change_mutex_) = false;
  PeerFinderOptions options_;
  mutable Mutex mutex_;
  std::shared_ptr<Search> search_ GOAKT_GUARDED_BY(mutex_);
};

PeerFinder::PeerFinder(PeerFinderOptions options)
    : impl_(std::make_unique<Impl>(std::move(options))) {}

PeerFinder::~PeerFinder() = default;

void PeerFinder::stop() {
  impl_->stop();
}

void PeerFinder::set_providers(std::vector<std::unique_ptr<Provider>> providers) {
  impl_->set_providers(std::move(providers));
}

std::vector<ProviderStatus> PeerFinder::status() const {
  return impl_->search()->status();
}

}  // namespace goakt::discovery
