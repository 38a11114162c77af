#include "discovery/common/http_calls.h"

#include "goakt/net/http/client/failover.h"

#include <algorithm>
#include <chrono>
#include <string>

namespace goakt::discovery {

namespace {

constexpr std::chrono::milliseconds kMaxConnectTime{5'000};

}  // namespace

Result<http::Response> HttpCalls::send(const http::Request& request, Duration timeout) {
  return stream(request, timeout, nullptr);
}

Result<http::Response> HttpCalls::stream(const http::Request& request, Duration timeout,
                                         const http::Receiver& receive) {
  const auto time = std::chrono::ceil<std::chrono::milliseconds>(timeout);
  const http::Timeouts timeouts{.connect = std::min(time / std::ssize(servers_), kMaxConnectTime),
                                .request = time};
  for (http::Failover failover(servers_.size(), timeouts.connect);;) {
    // A server that is in use is not left for a short delay: a Consul agent has this node's record.
    auto response = attempt(
        request, timeouts, has_responded_ ? timeouts.connect : failover.connect_timeout(), receive);
    has_responded_ = response && !is_failure_(*response);
    if (has_responded_) return response;
    MutexLock lock(mutex_);
    if (is_cancelled_) return response;
    std::ranges::rotate(servers_, servers_.begin() + 1);
    if (response || !response.error().is(ErrorCode::unreachable) || !failover.next(true))
      return response;
  }
}

Result<http::Response> HttpCalls::attempt(const http::Request& request, http::Timeouts timeouts,
                                          std::chrono::milliseconds connect_timeout,
                                          const http::Receiver& receive) {
  http::Client client(servers_.front(), timeouts, tls_);
  client.set_connect_timeout(connect_timeout);
  {
    MutexLock lock(mutex_);
    if (is_cancelled_) return fail(ErrorCode::request_canceled);
    client_ = &client;
  }
  auto response = client.stream(request, receive);
  MutexLock lock(mutex_);
  client_ = nullptr;
  return response;
}

void HttpCalls::cancel() {
  MutexLock lock(mutex_);
  is_cancelled_ = true;
  if (client_ != nullptr) client_->cancel();
}

Result<std::vector<http::Address>> server_addresses(const config::Settings& settings,
                                                    config::TypedKey<config::KeyType::list> key,
                                                    std::string_view default_scheme) {
  std::vector<http::Address> addresses;
  for (const std::string& text : settings.get(key)) {
    auto address = http::Address::parse(text, default_scheme);
    if (!address) return unexpected(std::move(address).error().while_doing(key.name()));
    addresses.push_back(*std::move(address));
  }
  return addresses;
}

}  // namespace goakt::discovery
