#include "goakt/cluster/discovery/peer_finder.h"

#include "goakt/base/async/blocking_pool.h"
#include "goakt/base/async/completion.h"
#include "goakt/base/async/task_thread.h"
#include "goakt/base/backoff.h"
#include "goakt/base/mutex.h"
#include "goakt/base/random.h"
#include "goakt/net/host_names.h"

#include <algorithm>
#include <deque>
#include <list>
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

// The addresses that are known by then do not wait for host names that are still being resolved.
constexpr Duration kResolveGrace = 1s;
constexpr std::size_t kMaxParallelNames = 64;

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
  // The provider has not found anything, so the previous addresses remain valid.
  bool is_empty = true;
  // The first error. There may be addresses nevertheless.
  std::optional<Error> error = {};

  void add_error(Error other) {
    if (!error) error = std::move(other);
  }
};

using OnEarly = std::function<void(const std::vector<net::Endpoint>&)>;

// Resolves the addresses of an answer, all at once. If some take long, `on_early` gets the others.
void resolve_all(Answer& answer, std::uint16_t default_port, const OnEarly& on_early) {
  using Endpoints = Result<std::vector<net::Endpoint>>;
  const auto add = [&](Endpoints found) {
    if (found)
      answer.endpoints.insert(answer.endpoints.end(), found->begin(), found->end());
    else
      answer.add_error(std::move(found).error());
  };
  std::list<Completion<std::vector<net::Endpoint>>> names;
  BlockingPool lookups("goakt-resolve", kMaxParallelNames);
  for (const std::string& address : answer.addresses) {
    if (net::Endpoint::parse(address) || net::Endpoint::parse(address, default_port)) {
      add(net::resolve_address(address, default_port));
    } else {
      lookups.submit([&address, default_port, &name = names.emplace_back()] {
        name.finish(net::resolve_address(address, default_port));
      });
    }
  }
  const auto deadline = std::chrono::steady_clock::now() + kResolveGrace;
  names.remove_if([&](auto& name) {
    const bool is_resolved = name.wait_for(deadline - std::chrono::steady_clock::now());
    if (is_resolved) add(name.wait());
    return is_resolved;
  });
  if (!names.empty()) on_early(answer.endpoints);
  lookups.finish();
  for (auto& name : names) add(name.wait());
}

// Publishes this node and finds others.
Answer search(Provider& provider, std::uint16_t default_port, const OnEarly& on_early) {
  Answer answer;
  if (Status published = provider.publish(kCallTimeout); !published) {
    answer.add_error(std::move(published).error());
    if (is_server_absent(*answer.error)) return answer;
  }
  auto found = provider.find(kCallTimeout);
  if (!found) {
    answer.add_error(std::move(found).error());
    return answer;
  }
  answer.addresses = *std::move(found);
  resolve_all(answer, default_port, on_early);
  answer.is_empty = answer.endpoints.empty();
  return answer;
}

}  // namespace

// The search with certain providers.
class PeerFinder::Search {
 public:
  // `known` are the addresses that were reported before, if any.
  Search(const PeerFinderOptions& options, std::vector<std::unique_ptr<Provider>> providers,
         std::optional<std::vector<net::Endpoint>> known);

  ~Search() { stop(); }

  Search(const Search&) = delete;
  Search& operator=(const Search&) = delete;

  void stop();
  std::vector<ProviderStatus> status() const;

  std::optional<std::vector<net::Endpoint>> reported() const {
    MutexLock lock(mutex_);
    return reported_;
  }

 private:
  struct Source {
    std::unique_ptr<Provider> provider;
    unsigned failures = 0;  // in a row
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
  // Reports a part of an answer, in addition to the previous one.
  void add_early(Source& source, const std::vector<net::Endpoint>& endpoints);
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
    source.status.provider = source.provider->name();
    if (reported_) source.endpoints = *reported_;
  }
  // The threads read all sources.
  for (Source& source : sources_) source.thread.repeat([this, &source] { return step(source); });
}

Duration PeerFinder::Search::step(Source& source) {
  Answer answer = search(*source.provider, self_.port(),
                         [&](const auto& endpoints) { add_early(source, endpoints); });
  // A call that was cancelled has not failed.
  if (source.thread.is_stop_requested()) return {};
  const bool is_complete = !answer.error && (!answer.is_empty || !is_starting());
  record(source, answer);
  // After an error, it is unknown whether a new node has the address of a deleted one.
  const Deletions deleted = answer.error ? Deletions() : source.provider->deletions();
  if (!deleted.addresses.empty()) on_deleted_(deleted);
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
  const std::string_view provider = source.provider->name();
  MutexLock lock(mutex_);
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
    if (source.provider->publishes() && !status.published_since) status.published_since = now;
  }
  if (!answer.is_empty) {
    status.addresses = std::move(answer.addresses);
    source.endpoints = std::move(answer.endpoints);
  }
  source.has_answered = !answer.error && !answer.is_empty;
  report();
}

void PeerFinder::Search::add_early(Source& source, const std::vector<net::Endpoint>& endpoints) {
  MutexLock lock(mutex_);
  source.endpoints.insert(source.endpoints.end(), endpoints.begin(), endpoints.end());
  report();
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
  do {
    source.provider->cancel();
  } while (!source.thread.stop(SystemClock::instance().now() + kCancelInterval));
  if (!source.provider->publishes()) return;
  if (const Status removed = source.provider->remove(kRemoveTimeout); !removed)
    log_.log(LogLevel::warn, "this node was not withdrawn; its record remains until it expires",
             removed.error(), {{"provider", source.provider->name()}});
}

void PeerFinder::Search::stop() {
  // A server that does not respond must not delay the withdrawal from the others.
  BlockingPool withdrawals("goakt-discovery", sources_.size());
  for (Source& source : sources_) {
    if (source.thread.is_stop_requested()) continue;
    source.thread.request_stop();
    withdrawals.submit([this, &source] { withdraw(source); });
  }
  withdrawals.finish();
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
