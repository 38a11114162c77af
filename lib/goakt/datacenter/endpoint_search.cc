#include "goakt/datacenter/endpoint_search.h"

#include "goakt/actor/remote.h"
#include "goakt/base/mutex.h"
#include "goakt/base/random.h"
#include "goakt/remoting/client.h"
#include "goakt/wire/member_requests.h"

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <utility>

namespace goakt::datacenter {

namespace {

// Returns why the endpoint cannot be used, or nothing if the error is the datacenter's response.
std::optional<std::string> connection_problem(const Error& error) {
  if (error.is(ErrorCode::datacenter_record_not_found)) return "it belongs to another cluster";
  if (error.is(ErrorCode::remoting_disabled)) return "it is starting or stopping";
  // It cannot read the names of its cluster, for example on the losing side of a split.
  if (error.is(ErrorCode::remote_send_failure))
    return error.hint().empty() ? error.message() : std::string(error.hint());
  if (error.is(ErrorCode::unreachable) || error.is(ErrorCode::connection_lost) ||
      error.is(ErrorCode::request_timeout) || error.is(ErrorCode::invalid_response))
    return error.message();
  return std::nullopt;
}

// The next member is asked, too, if one has not responded for this time.
constexpr Duration kHedgeDelay = std::chrono::milliseconds(300);

// Thread-safe.
class EndpointSearch : public std::enable_shared_from_this<EndpointSearch> {
 public:
  using Done = std::function<void(Result<SearchResult>)>;

  EndpointSearch(std::weak_ptr<remoting::Client> client, controlplane::Record datacenter,
                 std::string actor, Duration timeout, Done done)
      : client_(std::move(client)),
        datacenter_(std::move(datacenter)),
        actor_(std::move(actor)),
        deadline_(SystemClock::instance().now() + timeout),
        done_(std::move(done)) {}

  // Asks the member with that index, unless it has been asked or the search has ended.
  void ask(std::size_t index) {
    const auto client = client_.lock();
    if (!client) return finish(fail(ErrorCode::system_shutting_down));
    const Duration left = deadline_ - SystemClock::instance().now();
    MutexLock lock(mutex_);
    if (!done_ || index < asked_) return;
    if (index == datacenter_.endpoints.size() || left <= Duration::zero()) {
      if (failed_ < asked_) return;
      const std::string text =
          "no member of the datacenter " + datacenter_.id + " responds" + last_problem_;
      lock.unlock();
      return finish(fail(ErrorCode::unreachable, text));
    }
    ++asked_;
    lock.unlock();
    const HostPort member = parse_host_port(datacenter_.endpoints[index]).value_or(HostPort());
    client->runtime().at(client->runtime().clock().now() + kHedgeDelay,
                         [weak = weak_from_this(), index] {
                           if (const auto self = weak.lock()) self->ask(index + 1);
                         });
    client->call(member, wire::FindActor{actor_, datacenter_.id}, left)
        .then([self = shared_from_this(), member](Result<Address> found) {
          self->on_response(member, std::move(found));
        });
  }

 private:
  void on_response(const HostPort& member, Result<Address> found) {
    if (found) return finish(SearchResult{member, *std::move(found)});
    if (found.error().is(ErrorCode::address_not_found))
      return finish(SearchResult{member, std::nullopt});
    const auto problem = connection_problem(found.error());
    if (!problem) return finish(unexpected(std::move(found).error()));
    MutexLock lock(mutex_);
    ++failed_;
    last_problem_ = "; " + join_host_port(member.host, member.port) + ": " + *problem;
    const std::size_t next = asked_;
    lock.unlock();
    ask(next);
  }

  void finish(Result<SearchResult> result) {
    MutexLock lock(mutex_);
    const Done done = std::exchange(done_, nullptr);
    lock.unlock();
    if (done) done(std::move(result));
  }

  const std::weak_ptr<remoting::Client> client_;
  const controlplane::Record datacenter_;
  const std::string actor_;
  const TimePoint deadline_;
  Mutex mutex_;
  // Null when the search has ended.
  Done done_ GOAKT_GUARDED_BY(mutex_);
  std::size_t asked_ GOAKT_GUARDED_BY(mutex_) = 0;
  std::size_t failed_ GOAKT_GUARDED_BY(mutex_) = 0;
  std::string last_problem_ GOAKT_GUARDED_BY(mutex_);
};

}  // namespace

void search_endpoints(std::weak_ptr<remoting::Client> client, controlplane::Record datacenter,
                      std::string actor, Duration timeout,
                      std::function<void(Result<SearchResult>)> done) {
  // Limits the connections, and the depth of the calls, that one record can cause.
  constexpr std::size_t kMaxAttempts = 32;
  std::shuffle(datacenter.endpoints.begin(), datacenter.endpoints.end(), Rng::local());
  if (datacenter.endpoints.size() > kMaxAttempts) datacenter.endpoints.resize(kMaxAttempts);
  std::make_shared<EndpointSearch>(std::move(client), std::move(datacenter), std::move(actor),
                                   timeout, std::move(done))
      ->ask(0);
}

}  // namespace goakt::datacenter
