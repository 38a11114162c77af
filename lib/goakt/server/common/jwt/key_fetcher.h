#pragma once

#include "goakt/base/async/task_thread.h"
#include "goakt/base/clock.h"
#include "goakt/base/result.h"
#include "goakt/net/http/client/client.h"

#include <chrono>
#include <functional>
#include <string>
#include <string_view>

namespace goakt::server {

// Returns where an issuer publishes its keys. Error: invalid_argument, also for plain HTTP to
// another machine, whose response anybody on the way could replace.
[[nodiscard]] Result<http::Address> parse_key_url(std::string_view url);

// Fetches a key set periodically, on a thread of its own, so that no request waits for the issuer.
// Thread-safe.
class KeyFetcher {
 public:
  // Anybody can send a token with an unknown key, so refresh_now() keeps this distance between
  // fetches.
  static constexpr Duration kMinPause = std::chrono::seconds(5);

  // Gets each document or error, on that thread. Returns false if the fetch must be retried.
  using Receiver = std::function<bool(Result<std::string>)>;

  KeyFetcher(http::Address url, const http::Tls& tls, Duration interval, Receiver receive);
  ~KeyFetcher();

  // Makes the next fetch begin as soon as kMinPause permits.
  void refresh_now() { thread_.wake(); }

 private:
  // Returns the pause before the next call.
  Duration refresh();
  [[nodiscard]] Result<std::string> fetch();

  const Duration interval_;
  const Receiver receive_;
  http::Client client_;
  unsigned failures_ = 0;
  TimePoint earliest_fetch_{};
  TaskThread thread_{"goakt-jwks"};
};

}  // namespace goakt::server
