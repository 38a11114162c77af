#pragma once

#include "goakt/base/export.h"

#include <optional>
#include <string>
#include <string_view>

namespace goakt::wire {

// A message of discovery through NATS. The bytes are those of GoAkt. It is not part of the adapter,
// because the code that protoc generates must exist once in a process.
struct GOAKT_INTERNAL_API NatsMessage {
  enum class Kind {
    // The sender has started or leaves. GoAkt does not send the former and ignores both.
    joined,
    leaving,
    // Asks all nodes for a response.
    request,
    response
  };

  Kind kind = Kind::request;
  // HOST:PORT of the sender's gossip.
  std::string address;

  bool operator==(const NatsMessage&) const = default;

  std::string encode() const;
  static std::optional<NatsMessage> decode(std::string_view bytes);
};

}  // namespace goakt::wire
