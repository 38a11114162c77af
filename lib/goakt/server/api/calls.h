#pragma once

#include "goakt/actor/ports/ask_group.h"
#include "goakt/actor/ports/remote.h"
#include "goakt/net/loop.h"
#include "goakt/plugin/schema/message_types.h"
#include "goakt/server/api/exchange.h"
#include "goakt/server/api/loop_coroutine.h"
#include "goakt/server/common/caller_quota.h"
#include "goakt/server/common/gateway/message_body.h"
#include "goakt/server/common/gateway/receiver_kinds.h"

#include <chrono>
#include <cstddef>
#include <memory>
#include <optional>

namespace goakt {
struct WebhookCall;
}

namespace goakt::operations {
class LocalNode;
}

namespace goakt::api {

// Handles the calls to actors and grains that arrive through the HTTP API for applications. It
// limits the number and the size of the calls in flight. For each admitted call, it parses the
// message, finds the receiver and sends the message (see server::MessageCall). These steps are
// asynchronous, so that a slow call neither occupies a thread nor delays other calls. Thread-safe.
class Calls {
 public:
  static constexpr std::chrono::milliseconds kMaxTimeout{60'000};
  // A parsed message may take between these multiples of the limit of its body, depending on the
  // bytes of the quotas. The lower one leaves room for the longest text that a body can have.
  static constexpr std::size_t kMinExpansion = 2;
  static constexpr std::size_t kMaxExpansion = 16;
  // A larger body is parsed on a separate thread, so that it does not delay other connections.
  static constexpr std::size_t kMaxSmallBody = 16 << 10;

  Calls(const operations::LocalNode& node, const schema::CurrentTypes& types,
        const config::Settings& settings);

  // The route's parameters are {name}, {kind} for a grain, and possibly {type}. Never blocks.
  void start(Exchange&& exchange);
  // Starts the call that a webhook has derived from a body of that size. The request's `identity`
  // is the caller, whose access is not checked. The response has no reply. Never blocks.
  void start_verified(Exchange&& exchange, WebhookCall verified, std::size_t bytes);
  // Returns the limit for the body of an authenticated request, which the server must apply.
  std::size_t max_body_of(const server::Request& request) const;
  // For a node that stops, which must not wait for deferred replies. After kLastWait, the asks to
  // classes that defer replies fail with an unknown outcome, so that clients retry elsewhere.
  void end_waits_soon() const;

  std::size_t in_flight() const { return calls_.requests() + waits_.requests(); }

 private:
  struct Call;

  // Lets those of the asks end whose replies are not deferred.
  static constexpr std::chrono::seconds kLastWait{2};

  // Takes an admitted call to its receiver. The functions below are its steps.
  LoopCoroutine serve(std::unique_ptr<Call> call);
  // Returns the deadline of a call that sets none.
  TimePoint default_deadline() const;
  // Continues on the thread that may parse the body.
  ContinueOn parser_of(const Call& call) const;
  // Returns true if the deadline has passed while the call waited for that thread.
  bool has_queued_too_long(const Call& call) const;
  OrProblem<void> read_body(Call& call) const;
  // Returns the receiver's kind if that needs no lookup.
  std::optional<const Kind*> known_kind_of(const Call& call) const;
  // These two continue on the connection's loop, because the threads of the cluster and of remoting
  // must not parse messages.
  ResultOn<server::FoundActor> look_up(const Call& call) const;
  ResultOn<OrProblem<server::MessageBody::Converted>> convert(const Call& call,
                                                              const Kind* kind) const;
  void send(std::unique_ptr<Call> call);
  // Lets the call end with this node, and give up its places when its client leaves.
  void begin_wait(Call& call);

  const operations::LocalNode& node_;
  const schema::CurrentTypes& types_;
  const RemoteAccess runtime_;
  const std::size_t quota_bytes_;  // of each of the three quotas
  // A call counts with its body, and then with its parsed message.
  server::CallerQuota calls_;
  // Asks whose replies may be deferred. They must not keep out the calls that complete them.
  server::CallerQuota waits_;
  // Waits without a client. They need a bound, because the ask occupies the receiver's mailbox or
  // the connection to its node until the reply or the deadline. Shared, because a loop can
  // report a departure after the server has stopped.
  const std::shared_ptr<server::CallerQuota> abandoned_;
  const std::size_t max_body_;
  const std::size_t max_user_body_;
  const std::shared_ptr<server::KindCache> remote_kinds_;
  const std::shared_ptr<AskGroup> deferrable_ =
      std::make_shared<AskGroup>(ErrorCode::state_outcome_unknown);
  net::LoopThread large_bodies_{{.name = "goakt-api-large"}};
};

}  // namespace goakt::api
