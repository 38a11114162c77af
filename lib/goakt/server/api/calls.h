#pragma once

#include "goakt/actor/ports/remote.h"
#include "goakt/net/loop.h"
#include "goakt/plugin/schema/message_types.h"
#include "goakt/server/api/exchange.h"
#include "goakt/server/common/gateway/receiver_kinds.h"

#include <chrono>
#include <cstddef>
#include <memory>

namespace goakt::operations {
class LocalNode;
}

namespace goakt::api {

// Admits the calls of applications, and runs the steps of server::MessageCall in such a way that
// no thread waits for one, and none delays the others. Thread-safe.
class Calls {
 public:
  static constexpr std::chrono::milliseconds kMaxTimeout{60'000};
  // For all calls in flight. Each counts with its body, and then with its parsed message.
  static constexpr std::size_t kMaxBytes = 256 << 20;
  // A parsed message may take this many times the limit of its body.
  static constexpr std::size_t kMaxExpansion = 16;
  // A larger body is parsed on a separate thread, so that it does not delay other connections.
  static constexpr std::size_t kMaxSmallBody = 16 << 10;

  Calls(const operations::LocalNode& node, const schema::CurrentTypes& types,
        const config::Settings& settings);

  // The route's parameters are {name}, {kind} for a grain, and possibly {type}. Never blocks.
  void start(Exchange&& exchange);
  // Returns the limit for the body of an authenticated request, which the server must apply.
  std::size_t max_body_of(const server::Request& request) const;

 private:
  struct Call;

  // Calls `step` with the call, on the thread that may parse its body.
  template <class Step>
  void continue_parsing(std::unique_ptr<Call> call, Step step);
  void read_body(std::unique_ptr<Call> call);
  void send_after_lookup(std::unique_ptr<Call> call);
  void send_to_found(std::unique_ptr<Call> call, const Result<server::FoundActor>& found);
  void send_with_kind(std::unique_ptr<Call> call, const Kind* kind);
  void send(std::unique_ptr<Call> call, const Kind* kind);
  void send_after_conversion(std::unique_ptr<Call> call, const Kind* kind);

  const operations::LocalNode& node_;
  const schema::CurrentTypes& types_;
  const RemoteAccess runtime_;
  const std::size_t max_calls_;
  const std::size_t max_body_;
  const std::size_t max_user_body_;
  const std::shared_ptr<server::KindCache> remote_kinds_;
  net::LoopThread large_bodies_{{.name = "goakt-api-large"}};
};

}  // namespace goakt::api
