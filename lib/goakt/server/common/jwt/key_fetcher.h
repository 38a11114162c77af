#pragma once

#include "goakt/base/async/task_thread.h"
#include "goakt/base/clock.h"
#include "goakt/base/mutex.h"
#include "goakt/base/result.h"
#include "goakt/net/http/client/client.h"

#include <chrono>
#include <cstddef>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

namespace goakt::server {

// Returns where an issuer publishes its keys. Error: invalid_argument, also for plain HTTP to
// another machine, whose response anybody on the way could replace.
[[nodiscard]] Result<http::Address> parse_key_url(std::string_view url);

// Downloads the keys of an issuer of JSON Web Tokens periodically. It uses a thread of its own, so
// that a slow issuer blocks no other thread. Thread-safe.
class KeyFetcher {
 public:
  // Anybody can send a token with an unknown key, so the fetches on demand keep this distance
  // from each other.
  static constexpr Duration kMinPause = std::chrono::seconds(5);
  static constexpr std::size_t kMaxWaiters = 4096;

  // An HTTP request whose token was signed with an unknown key, and which waits until the issuer's
  // keys have been downloaded again. One callback tests whether the key is now known, and the other
  // resumes the request. Neither may block or call the KeyFetcher.
  struct Waiter {
    std::function<bool()> has_key;
    std::function<void()> resume;
  };

  // Gets each document or error, on that thread. Returns false if the fetch must be retried.
  using Receiver = std::function<bool(Result<std::string>)>;

  KeyFetcher(http::Address url, const http::Tls& tls, const http::Proxy& proxy, Duration interval,
             Receiver receive);
  ~KeyFetcher();

  // Makes the next fetch begin as soon as kMinPause permits.
  void refresh_now() { thread_.wake(); }

  // Does the same, and resumes the waiter on the fetcher's thread once it has its key, or after a
  // fetch that began later than this call. Returns false instead if the key has just arrived, too
  // many wait, or the last fetch has failed.
  [[nodiscard]] bool await(Waiter waiter);

 private:
  // Returns the pause before the next call.
  Duration refresh();
  // The first `earlier` waiters were there before the fetch began.
  void resume_waiters(std::size_t earlier, bool has_failed);
  [[nodiscard]] Result<std::string> fetch();

  const Duration interval_;
  const Receiver receive_;
  http::Client client_;
  unsigned failures_ = 0;
  TimePoint next_regular_fetch_{};
  TimePoint next_demanded_fetch_{};  // at the earliest
  Mutex mutex_;
  std::vector<Waiter> waiters_ GOAKT_GUARDED_BY(mutex_);  // in the order of their arrival
  bool is_failing_ GOAKT_GUARDED_BY(mutex_) = false;
  TaskThread thread_{"goakt-jwks"};
};

}  // namespace goakt::server
