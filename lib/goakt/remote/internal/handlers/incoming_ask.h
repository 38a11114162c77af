#pragma once

#include "goakt/actor/message/context.h"
#include "goakt/actor/ports/remote.h"
#include "goakt/remote/duplex/message.h"
#include "goakt/remote/internal/handler_context.h"
#include "goakt/remote/internal/handlers/connection_handles.h"
#include "goakt/remote/wire/remote_error.h"

#include <optional>

namespace goakt::remote {

// The base class of objects that deliver an ask from a peer to a local actor and wait for the
// reply. An object handles one ask at a time, and can be reused for the next.
//
// Each remoting protocol has its own subclass. The subclass sends the response to the peer. It must
// also keep the HandlerContext that it passes to the constructor alive until the ask has ended.
class IncomingAsk : public RemoteAskHandler {
 public:
  struct Terms {
    ContextRef context;
    // The ask ends at the earlier of these. Without a timeout, that of the system applies.
    std::optional<Duration> timeout;
    std::optional<TimePoint> deadline;
    // The ask then ends as a local one does. For other callers, it ends as on a Go node.
    bool is_from_goaktd = false;
  };

  // Delivers the payload of the message. Does not block. One of on_success() and on_failure()
  // follows, on any thread and possibly before it returns; both may delete or reuse this object.
  void start(const duplex::Message& ask, const Terms& terms, ConnectionHandles& known);

 protected:
  explicit IncomingAsk(HandlerContext& node) : RemoteAskHandler(&node.asks), node_(node) {}

  virtual void on_success(Message reply) = 0;
  virtual void on_failure(const wire::RemoteError& error) = 0;

  // Calls on_failure() for a reply that cannot be sent.
  void fail_to_reply(const Error& why);

  HandlerContext& node_;

 private:
  RequestResult<HandlerContext::Receiver> find_receiver(const duplex::Message& ask,
                                                        HandlesByEntry& known) const;
  Result<Pid> find_sender(const duplex::Message& ask, HandlesByEntry& known) const;
  void on_reply(Result<Message> reply) final;

  Pid receiver_;  // empty for a grain that has no actor here
  TimePoint limit_{};
  bool is_deadline_ = false;  // limit_ is the deadline of the request, not the timeout of one ask
  bool is_from_goaktd_ = false;
};

}  // namespace goakt::remote
