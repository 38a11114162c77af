#pragma once

#include "goakt/actor/message/remote_actor.h"
#include "goakt/actor/system.h"
#include "goakt/base/address.h"
#include "goakt/base/result.h"
#include "goakt/remote/stream_refs/stream_ref.h"
#include "goakt/remote/wire/stream_messages.h"
#include "goakt/stream/runtime/stream_metrics.h"

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>

namespace goakt::remote {
class Client;
}

namespace goakt::stream_refs {

// The base class of Writer and Reader, the two actors that carry a stream between nodes. One of the
// two is created first, and a StreamRef holds its address. The other uses that StreamRef to
// subscribe to the first.
//
//   unconnected --subscription--> open --own last word--> closing --peer's last word--> closed
//
// Each end sends one final message, its "last word": Complete, Cancel or Error. An end stops only
// after it has also received the last word of its peer, so that no message of the stream becomes a
// dead letter. A GoAkt (Go) peer does not answer a final message, so this wait has a timeout. The
// wait for the subscription has a timeout too.
class StreamEnd : public Actor {
 public:
  // A message that makes the actor at one end of a stream between nodes begin its work. It is the
  // first message that this actor handles.
  struct Start {};

  // A message that tells the actor at one end of a stream between nodes that its node is being
  // drained.
  struct Drain {};

  // Returns the number of ends in the process.
  static std::size_t count();

  ~StreamEnd() override;

  void receive(ReceiveContext& ctx) final;
  Status post_stop(Context& ctx) final;

 protected:
  enum class Phase : std::uint8_t { unconnected, open, closing, closed };

  // A subscriber has the reference to its endpoint.
  explicit StreamEnd(std::optional<StreamRef> endpoint);

  // Runs beside the messages, until the end stops.
  virtual Task<void> run(ReceiveContext& ctx) = 0;
  virtual void on_open() = 0;
  // Gets the messages that this class does not know. Returns false if it does not either.
  virtual bool on_message(ReceiveContext& ctx) = 0;
  // Repeats this end's position to a goaktd.
  virtual void send_heartbeat() = 0;
  virtual Message last_word(const Status& outcome) const = 0;
  // Called once, when it is known how the stream has ended.
  virtual void on_outcome(Status outcome) = 0;

  // Returns true for a message of the open stream, which then counts as a sign of life.
  bool is_from_peer(const std::string& stream);
  // The same for an element from GoAkt, which has no id.
  bool is_from_peer(const Pid& sender);

  // Sends a message that is no element.
  void send(Message message) const;
  // Ends the stream from this side. Both have no effect if it has ended. The second is for faults
  // of the transport, and logs and counts them.
  void close(Status outcome);
  void break_off(Error error);
  void on_last_word(Status outcome);

  Phase phase() const { return phase_; }

  bool is_subscriber() const { return endpoint_.has_value(); }

  const std::string& stream() const { return stream_; }

  const Pid& self() const { return self_; }

  const Pid& peer() const { return peer_; }

  // Null if the peer is on this node.
  const remote::Client* client() const { return client_.get(); }

  // If a reference has lost its type on a way through GoAkt, its subscriber learns this from the
  // first message of the endpoint.
  bool is_peer_goaktd_;

 private:
  struct Tick {};

  struct Found {
    Result<Address> address;
  };

  struct Probed {
    Status status;
  };

  Task<void> start(const Start&, ReceiveContext& ctx);
  void look_up();
  void on_found(Result<Address> address);
  void on_subscribe(const wire::StreamSubscribe& subscribe, const Pid& sender);
  void open(const Pid& peer, std::string stream);
  void on_tick(ReceiveContext& ctx);
  void probe();
  void break_off_if_lost();
  void enter(Phase phase);
  void report(Status outcome);

  const std::optional<StreamRef> endpoint_;
  Pid self_;
  internal::StreamCounters* counters_ = nullptr;  // of all references; null until Start
  Phase phase_ = Phase::unconnected;
  // Since the phase has begun or, in an open stream, since the last sign of life. A node that
  // stands still counts no ticks, and so does not blame its peers.
  unsigned ticks_ = 0;
  bool has_heard_peer_ = false;
  bool has_outcome_ = false;
  std::string stream_;
  Pid peer_;
  // These are set if the peer is on another node. The first keeps its handle valid.
  std::shared_ptr<const RemoteActor> remote_;
  std::shared_ptr<remote::Client> client_;
  std::uint64_t lost_connections_ = 0;  // before the stream was opened
};

}  // namespace goakt::stream_refs
