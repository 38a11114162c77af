#pragma once

#include "goakt/remote/reliable/core/producer.h"
#include "goakt/remote/reliable/endpoint.h"
#include "goakt/stream/runtime/wakeup.h"

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace goakt::reliable {

// Runs the sending side of reliable delivery for one producer actor. It takes the messages that the
// actor passes to ReceiveContext::produce, sends them to the consumers, and keeps them until they
// are confirmed. It makes the actor wait while no consumer has asked for more messages.
class ProducerEndpoint final : public Endpoint, private Producer::Output {
 public:
  explicit ProducerEndpoint(Place place);

  // Error: invalid_message.
  Result<std::string> encode(const Message& message) const;
  // Takes `id` and `frame` and returns the outcome, unless the message has to wait. `waker`, if it
  // is not empty, is then woken when another call may succeed.
  std::optional<Status> try_produce(std::string& id, std::string& frame, const Waker& waker);

  bool is_settled() const override;
  std::optional<std::string> pack(std::optional<std::string> snapshot) const override;
  Result<std::optional<std::string>> unpack(std::string packed) override;

 private:
  void on_phase() override;
  void on_command(ReceiveContext& ctx, const Peer* sender, wire::DeliveryCommand command) override;
  void on_tick(ReceiveContext& ctx) override;
  void on_terminated(ReceiveContext& ctx, const Peer& peer) override;

  bool needs(const Search& search) const override { return bool(search.candidate); }

  void on_searched(ReceiveContext& ctx, const Search& search, const Peer* found) override;
  void proceed(ReceiveContext& ctx) override;
  std::size_t unconfirmed() const override;

  void send(const Address& to, wire::DeliveryCommand command) override;
  void confirmed(std::string_view id) override;
  void dismissed(std::string_view worker, const Error& reason) override;

  void begin_session();
  bool has_room() const;

  const std::string id_prefix_;
  std::uint64_t ids_ = 0;
  std::optional<Producer> core_;
  WaitList waiting_;
  // Since the last proceed().
  std::vector<std::string> confirmed_;
  std::vector<std::string> dismissed_;
};

}  // namespace goakt::reliable
