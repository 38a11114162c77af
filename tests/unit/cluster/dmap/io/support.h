#pragma once

#include "goakt/cluster/dmap/peers.h"
#include "goakt/cluster/dmap/resp.h"
#include "tests/unit/net/raw_socket.h"

#include <doctest/doctest.h>

#include <chrono>
#include <functional>
#include <future>
#include <memory>
#include <string>

namespace goakt::dmap {

inline constexpr auto kTimeout = std::chrono::seconds(60);

// The result of a call that may not have ended yet.
class PendingCall {
 public:
  // To be passed to the call.
  Peers::Done done() const {
    return [result = result_](Result<Reply> reply) {
      result->set_value(reply ? text_of(*reply) : std::string(name_of(reply.error().code())));
    };
  }

  // Waits for the end of the call. Returns the encoded reply, or one of the words below.
  std::string result() {
    REQUIRE(future_.wait_for(kTimeout) == std::future_status::ready);
    return future_.get();
  }

 private:
  static std::string text_of(const Reply& reply) {
    std::string text;
    append_reply(text, reply);
    return text;
  }

  static std::string_view name_of(ErrorCode code) {
    switch (code) {
      case ErrorCode::unreachable:
        return "unreachable";
      case ErrorCode::connection_lost:
        return "connection_lost";
      case ErrorCode::request_timeout:
        return "request_timeout";
      case ErrorCode::system_shutting_down:
        return "system_shutting_down";
      default:
        return "another error";
    }
  }

  std::shared_ptr<std::promise<std::string>> result_ =
      std::make_shared<std::promise<std::string>>();
  std::future<std::string> future_ = result_->get_future();
};

}  // namespace goakt::dmap
