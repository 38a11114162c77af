#include "goakt/cluster/datacenter/actor_finder.h"

#include "goakt/base/errors.h"
#include "goakt/base/lru_cache.h"
#include "goakt/base/mutex.h"
#include "goakt/base/names.h"
#include "goakt/cluster/datacenter/core/silent_datacenters.h"
#include "goakt/cluster/datacenter/datacenters.h"
#include "goakt/cluster/datacenter/member_directory.h"
#include "goakt/cluster/datacenter/selection.h"

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <utility>
#include <vector>

namespace goakt::datacenter {

namespace {

using Found = std::function<void(Result<Address>)>;

// Another datacenter does not report that an actor has stopped or moved.
constexpr std::chrono::seconds kMaxCacheAge{5};
constexpr std::size_t kCachedNames = 65'536;

struct FoundElsewhere {
  Address address;
  TimePoint resolved_at;
  // How often the datacenters had changed.
  std::uint64_t changes = 0;
};

// Combines the results of concurrent searches for an actor in several datacenters. It reports the
// first actor that is found, or an error once all searches have ended without one. Thread-safe.
class FirstFound {
 public:
  FirstFound(std::size_t searches, Error not_found, Found done)
      : pending_(searches), error_(std::move(not_found)), done_(std::move(done)) {}

  void add(Result<SearchResult> result) {
    MutexLock lock(mutex_);
    if (!done_) return;
    const bool is_found = result && result->actor;
    if (!result) error_ = std::move(result).error();
    if (--pending_ > 0 && !is_found) return;
    const Found done = std::exchange(done_, nullptr);
    Error error = std::move(error_);
    lock.unlock();
    if (is_found) return done(*std::move(result->actor));
    done(unexpected(std::move(error)));
  }

 private:
  Mutex mutex_;
  std::size_t pending_ GOAKT_GUARDED_BY(mutex_);
  Error error_ GOAKT_GUARDED_BY(mutex_);
  Found done_ GOAKT_GUARDED_BY(mutex_);
};

class ActorFinder final : public cluster::OtherClusters,
                          public std::enable_shared_from_this<ActorFinder> {
 public:
  ActorFinder(std::shared_ptr<const Datacenters> datacenters, Duration timeout)
      : datacenters_(std::move(datacenters)), timeout_(timeout) {}

  std::optional<std::string> local_name(const std::string& name) const override {
    const auto [actor, place] = split_name(name);
    if (!place.empty() && !datacenters_->is_self(place)) return std::nullopt;
    return std::string(actor);
  }

  void find(const std::string& name, Found done) override {
    search(name, [self = shared_from_this(), name, changes = datacenters_->changes(),
                  done = std::move(done)](Result<Address> found) {
      self->remember(name, found, changes);
      if (found || found.error().is(ErrorCode::actor_not_found) ||
          !split_name(name).datacenter.empty())
        return done(std::move(found));
      // Code that spawns a missing actor must keep working while other datacenters fail.
      done(unexpected(errors::actor_not_found(name).with_hint(
          "not all datacenters were searched: " + found.error().message())));
    });
  }

  std::optional<Address> cached(const std::string& name) override {
    MutexLock lock(mutex_);
    const auto* const entry = cache_.find(name);
    if (entry == nullptr || entry->changes != datacenters_->changes() ||
        SystemClock::instance().now() - entry->resolved_at >= kMaxCacheAge)
      return std::nullopt;
    return entry->address;
  }

  bool has_node(std::string_view node) const override {
    return std::ranges::any_of(datacenters_->snapshot().records, [&](const Record& record) {
      return !datacenters_->is_self(record.id) && std::ranges::count(record.endpoints, node) != 0;
    });
  }

  bool is_evacuated() const override { return !datacenters_->snapshot().successor.empty(); }

 private:
  Result<std::vector<Record>> places_of(const QualifiedName& name) const {
    if (!names::check_user_actor(name.actor) || datacenters_->is_self(name.datacenter)) return {};
    GOAKT_TRY(std::vector<Record> others, datacenters_->others());
    if (name.datacenter.empty()) return others;
    GOAKT_TRY(Record named, find_record(others, name.datacenter));
    return std::vector{std::move(named)};
  }

  void search(const std::string& name, Found done) {
    const QualifiedName qualified = split_name(name);
    auto places = places_of(qualified);
    if (!places) return done(unexpected(std::move(places).error()));
    if (places->empty()) return done(unexpected(errors::actor_not_found(name)));
    const auto first = std::make_shared<FirstFound>(places->size(), errors::actor_not_found(name),
                                                    std::move(done));
    using Request = SilentDatacenters::Request;
    for (const Record& place : *places) {
      const Request request =
          qualified.datacenter.empty() ? begin_request(place.id) : Request::awaited;
      if (request != Request::awaited)
        first->add(fail(ErrorCode::unreachable,
                        "the datacenter " + place.id + " is skipped after a timeout"));
      if (request != Request::none)
        search_in(place, qualified.actor, request == Request::awaited ? first : nullptr);
    }
  }

  SilentDatacenters::Request begin_request(const std::string& id) {
    MutexLock lock(mutex_);
    return silent_.begin(id, SystemClock::instance().now());
  }

  // `first` gets the result, unless it is null.
  void search_in(const Record& place, std::string_view actor, std::shared_ptr<FirstFound> first) {
    // Members that refuse connections cost no time.
    auto done = [self = shared_from_this(), id = place.id, first = std::move(first),
                 slow_from =
                     SystemClock::instance().now() + timeout_ / 2](Result<SearchResult> result) {
      const TimePoint now = SystemClock::instance().now();
      {
        MutexLock lock(self->mutex_);
        self->silent_.finish(id, !result && now >= slow_from, now);
      }
      if (first) first->add(std::move(result));
    };
    datacenters_->directory()->find_actor(place, std::string(actor), timeout_, std::move(done));
  }

  // The address is valid until any datacenter changes.
  void remember(const std::string& name, const Result<Address>& found, std::uint64_t changes) {
    MutexLock lock(mutex_);
    if (!found) return cache_.erase(name);
    cache_.insert(
        name,
        {.address = *found, .resolved_at = SystemClock::instance().now(), .changes = changes});
  }

  const std::shared_ptr<const Datacenters> datacenters_;
  const Duration timeout_;
  Mutex mutex_;
  LruCache<FoundElsewhere> cache_ GOAKT_GUARDED_BY(mutex_){kCachedNames, Limit::name_cache};
  SilentDatacenters silent_ GOAKT_GUARDED_BY(mutex_);
};

}  // namespace

std::shared_ptr<cluster::OtherClusters> make_actor_finder(
    std::shared_ptr<const Datacenters> datacenters, Duration timeout) {
  return std::make_shared<ActorFinder>(std::move(datacenters), timeout);
}

}  // namespace goakt::datacenter
