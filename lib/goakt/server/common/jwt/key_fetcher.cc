#include "goakt/server/common/jwt/key_fetcher.h"

#include "goakt/base/backoff.h"
#include "goakt/base/checked_time.h"
#include "goakt/base/formats/ipv6_advice.h"
#include "goakt/base/host_port.h"
#include "goakt/base/limits.h"
#include "goakt/server/common/jwt/key_set.h"

#include <algorithm>
#include <utility>

namespace goakt::server {

namespace {

constexpr http::Timeouts kKeyServerTimeouts{.connect = std::chrono::seconds(3),
                                            .request = std::chrono::seconds(5)};
// For a server that sends its response very slowly.
constexpr Duration kMaxKeyFetch = std::chrono::seconds(30);
constexpr Backoff kKeyFetchBackoff{std::chrono::seconds(1), std::chrono::seconds(30)};

}  // namespace

Result<http::Address> parse_key_url(std::string_view url) {
  auto address = http::Address::parse(url);
  if (!address || address->is_unix())
    return fail(
        ErrorCode::invalid_argument,
        with_ipv6_advice("a URL must begin with https:// and have a valid host and port", url));
  if (!address->tls && !is_loopback(address->host))
    return fail(ErrorCode::invalid_argument,
                "keys from " + address->host + " could be tampered with in transit; use https://");
  return address;
}

KeyFetcher::KeyFetcher(http::Address url, const http::Tls& tls, const http::Proxy& proxy,
                       Duration interval, Receiver receive)
    : interval_(interval),
      receive_(std::move(receive)),
      client_(std::move(url), kKeyServerTimeouts, tls, proxy) {
  thread_.repeat([this] { return refresh(); });
}

KeyFetcher::~KeyFetcher() {
  thread_.request_stop();
  client_.cancel();
}

bool KeyFetcher::await(Waiter waiter) {
  MutexLock lock(mutex_);
  if (waiter.has_key()) return false;
  refresh_now();
  if (is_failing_ || at_limit(Limit::awaited_keys, waiters_.size() >= kMaxWaiters)) return false;
  waiters_.push_back(std::move(waiter));
  return true;
}

Duration KeyFetcher::refresh() {
  const Clock& clock = SystemClock::instance();
  if (const TimePoint now = clock.now(); now < next_regular_fetch_) {
    if (now < next_demanded_fetch_)
      return std::min(next_demanded_fetch_, next_regular_fetch_) - now;
    next_demanded_fetch_ = now + kMinPause;
  }
  std::size_t earlier = 0;
  {
    MutexLock lock(mutex_);
    earlier = waiters_.size();
  }
  Result<std::string> document = fetch();
  // A fetch that the destructor has cancelled is no failure of the server.
  if (thread_.is_stop_requested()) return {};
  failures_ = receive_(std::move(document)) ? 0 : failures_ + 1;
  const Duration pause =
      failures_ == 0 ? interval_ : std::min(interval_, kKeyFetchBackoff.after(failures_));
  next_regular_fetch_ = time_after(clock.now(), pause);
  resume_waiters(earlier, failures_ != 0);
  return pause;
}

void KeyFetcher::resume_waiters(std::size_t earlier, bool has_failed) {
  MutexLock lock(mutex_);
  is_failing_ = has_failed;
  std::vector<Waiter> all = std::exchange(waiters_, {});
  for (std::size_t i = 0; i < all.size(); ++i) {
    if (i < earlier || has_failed || all[i].has_key())
      all[i].resume();
    else
      waiters_.push_back(std::move(all[i]));  // Its key may be newer than the response.
  }
}

Result<std::string> KeyFetcher::fetch() {
  http::Request request;
  // The server would close an idle connection long before the next fetch, which would then fail.
  request.headers.push_back({"Connection", "close"});
  const TimePoint deadline = SystemClock::instance().now() + kMaxKeyFetch;
  std::string document;
  bool is_whole = true;
  const auto append = [&](std::string_view chunk) {
    document += chunk;
    is_whole = document.size() <= KeySet::kMaxBytes && SystemClock::instance().now() < deadline;
    return is_whole;
  };
  GOAKT_TRY(const http::Response response, client_.stream(request, append));
  if (response.status != 200)
    return fail(ErrorCode::unreachable,
                "the server has responded with status " + std::to_string(response.status));
  if (!is_whole)
    return fail(ErrorCode::unreachable, "the response takes more than 1 MiB or 30 seconds");
  return document;
}

}  // namespace goakt::server
