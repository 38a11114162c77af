#pragma once

#include "goakt/actor/message/envelope.h"
#include "goakt/actor/ports/remote.h"
#include "goakt/base/address.h"
#include "goakt/base/clock.h"
#include "goakt/base/result.h"
#include "goakt/net/bytes.h"
#include "goakt/remote/duplex/message.h"
#include "goakt/remote/peer_client.h"
#include "goakt/remote/wire/buffer.h"
#include "goakt/remote/wire/serializers.h"

#include <cstddef>
#include <cstdint>
#include <string_view>

namespace goakt::remote {

// An encoded ask for an actor on another node. It is created on the caller's thread with a single
// allocation, is moved to the connection that sends it, and exists until the reply arrives. It must
// be ended by one of finish(), fail() and give_back(). Not thread-safe.
class OutgoingAsk {
 public:
  // Takes `ask` only if there is an `on_missing`, and never on an error. Errors: invalid_message if
  // it cannot be encoded or is too large; invalid_argument for invalid addresses or headers.
  static Result<OutgoingAsk> of(const RemoteAccess& runtime, const ClientOptions& options,
                                const Address& to, Message& ask, RemoteRoute::OnMissing on_missing);

  // Returns views into this object, without a correlation.
  duplex::Message message() const;
  // Gives up a large payload, to which the views of message() still refer. Returns nothing for a
  // small one, which is cheaper to copy. Call message() first.
  net::Bytes release_payload();

  std::size_t size() const { return bytes_.size(); }

  TimePoint deadline() const { return deadline_; }

  // Replaces the time until the deadline that the peer is told.
  void set_remaining(Duration remaining);

  // Returns true if only a peer that knows duplex::Serializer::returnable may get the ask.
  bool is_returnable() const { return is_returnable_; }

  // Passes the reply, or the error in the response, to the caller.
  void finish(const RemoteAccess& runtime, const wire::Serializers& serializers,
              const duplex::Message& response);
  // There is no response.
  void fail(Error why);
  // The peer does not have the actor, or cannot take an ask that is returnable.
  void give_back(const RemoteAccess& runtime);

 private:
  OutgoingAsk() = default;

  std::string_view receiver() const { return bytes_.view().substr(0, sender_start_); }

  wire::Buffer bytes_;  // receiver | sender | metadata | payload
  std::uint32_t sender_start_ = 0;
  std::uint32_t metadata_start_ = 0;
  std::uint32_t payload_start_ = 0;
  bool has_deadline_ = false;  // otherwise, deadline_ is only a bound of remoting
  bool is_returnable_ = false;
  TimePoint deadline_;
  std::uint64_t origin_ = 0;  // names the reply slot
  RemoteRoute::OnMissing on_missing_;
  Message kept_;  // for on_missing_
};

}  // namespace goakt::remote
