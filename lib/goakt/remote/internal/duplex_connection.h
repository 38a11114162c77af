#pragma once

#include "goakt/actor/ports/remote.h"
#include "goakt/net/alarm.h"
#include "goakt/remote/duplex/channel.h"
#include "goakt/remote/internal/call_table.h"
#include "goakt/remote/internal/client_connection.h"
#include "goakt/remote/internal/duplex_stream.h"
#include "goakt/remote/internal/outgoing_ask.h"
#include "goakt/remote/transport.h"
#include "goakt/remote/wire/serializers.h"

#include <memory>
#include <optional>
#include <variant>
#include <vector>

namespace goakt::remote {

// The client side of a connection in the duplex protocol. Any number of requests can be in flight
// on it, and the timeout of one request does not affect the others.
//
// Tells have no timeout, because the peer delays their acknowledgement while the receiver's mailbox
// is full. The connection detects a dead peer with pings instead, which it sends while anything is
// in flight. If a ping is not answered, the result depends on what the connection is used for. A
// connection for tells is reset. A connection for asks or other requests accepts no new ones, but
// those in flight keep waiting until their deadlines.
class DuplexConnection final : public ClientConnection, private duplex::Receiver {
 public:
  struct Options {
    Traffic traffic;
    bool allow_goakt;
    Duration max_silence;  // also of the handshake
    std::shared_ptr<const wire::Serializers> serializers;
    // See duplex::Hello.
    std::uint64_t stream = 0;
    std::uint64_t attempt = 0;
    // A goaktd says if it declines the protocol, so a handshake that just ends has failed.
    bool is_known_goaktd = false;
  };

  // Gets the connection after the handshake, or null if the peer does not speak duplex.
  using Opened = net::Function<void(Result<std::shared_ptr<ClientConnection>>)>;

  static void start(const RemoteAccess& runtime, std::unique_ptr<Transport> transport,
                    const Options& options, Opened opened);

  // Use start(); public for std::make_shared.
  DuplexConnection(const RemoteAccess& runtime, std::unique_ptr<Transport> transport,
                   const Options& options, Opened opened);

  void send(net::Bytes frame, TimePoint deadline, ResponseHandler on_response) override;

  bool is_open() const override { return state_ == State::open; }

  bool is_duplex() const override { return true; }

  bool is_goaktd() const override { return channel_ && channel_->agreed().is_goaktd; }

  bool post(net::Function<void()> task) override { return transport_->post(std::move(task)); }

  void close() override;
  void end(const Error& why) override;

  void enqueue(net::Bytes frame, TimePoint deadline, ResponseHandler on_response) override;
  void ask(OutgoingAsk ask, TimePoint deadline) override;
  void flush() override;
  void retire() override;

  std::size_t on_data(std::string_view bytes) override;

  void on_drained() override { flush(); }

  void on_close(Status why) override;

 private:
  enum class State : std::uint8_t { handshaking, open, retired, closed };

  struct Call {
    TimePoint deadline;
    std::variant<ResponseHandler, OutgoingAsk> caller;
  };

  std::size_t handshake(std::string_view bytes);
  // Queues the message, with a new correlation if the peer responds to it.
  void open(Call call, duplex::Message message, net::Bytes owner);
  void on_message(const duplex::Message& reply, std::size_t cost) override;
  void on_error(std::uint64_t correlation, const wire::RemoteError& error) override;
  void complete(std::uint64_t correlation, Result<duplex::Message> response);
  void finish(Call& call, Result<duplex::Message> response);

  bool is_waiting() const { return is_answer_due_ || !calls_.empty(); }

  void wake_at(TimePoint time);
  void check_deadlines();
  void schedule_tick();
  void tick();
  // Reports a peer that does not speak duplex, unless the handshake has ended.
  void fall_back();

  const RemoteAccess runtime_;
  const std::unique_ptr<Transport> transport_;
  const Options options_;
  Opened opened_;
  State state_ = State::handshaking;
  std::optional<duplex::Channel> channel_;  // after the handshake
  DuplexOutput output_;
  CallTable<Call> calls_;
  // Tells to GoAkt, which acknowledges none. They count as delivered when they have been written.
  std::vector<std::uint64_t> unwritten_tells_;
  TimePoint silent_since_;  // the peer was last heard, or the first request in flight was sent
  // Nothing has been received since the last request, which may have timed out.
  bool is_answer_due_ = false;
  net::Alarm alarm_;
};

}  // namespace goakt::remote
