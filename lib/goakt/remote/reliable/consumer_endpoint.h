#pragma once

#include "goakt/remote/reliable/core/consumer.h"
#include "goakt/remote/reliable/endpoint.h"

#include <optional>
#include <string>

namespace goakt::reliable {

// Runs the receiving side of reliable delivery for one consumer actor. It receives the producer's
// messages and passes them to that actor one at a time, as asks. When the actor has handled a
// message without an error, this class confirms the message to the producer. The asks have no
// timeout, because a local ask cannot be lost.
class ConsumerEndpoint final : public Endpoint, private Consumer::Output {
 public:
  explicit ConsumerEndpoint(Place place);

  bool is_settled() const override;

 private:
  // The message that the consumer actor has to handle next, and the number of failed attempts so
  // far.
  struct Current {
    Consumer::Received received;
    int failures = 0;    // for the delay
    int attempts = 0;    // those of them that have reached the handler
    TimePoint due = {};  // of the next attempt, after a failure
  };

  void on_phase() override;
  void on_published(ReceiveContext& ctx) override;
  void on_command(ReceiveContext& ctx, const Peer* sender, wire::DeliveryCommand command) override;
  void on_tick(ReceiveContext& ctx) override;
  void on_terminated(ReceiveContext& ctx, const Peer& peer) override;
  bool needs(const Search& search) const override;
  void on_searched(ReceiveContext& ctx, const Search& search, const Peer* found) override;
  void proceed(ReceiveContext& ctx) override;
  std::size_t unconfirmed() const override;

  void send(const Address& to, wire::DeliveryCommand command) override;

  void begin_session();
  void search_soon(ReceiveContext& ctx);
  Result<Message> decode_current() const;
  void ask(ReceiveContext& ctx, Message message);
  void on_result(ReceiveContext& ctx, Result<Message> result);
  void give_up(const Error& reason);
  void confirm();

  std::optional<Consumer> core_;
  std::optional<Current> current_;
  bool is_asking_ = false;
  unsigned searches_in_vain_ = 0;  // since the last command of the producer
};

}  // namespace goakt::reliable
