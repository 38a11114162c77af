#pragma once

#include "goakt/actor/message/envelope.h"
#include "goakt/base/clock.h"
#include "goakt/base/grain_id.h"
#include "goakt/base/host_port.h"
#include "goakt/base/result.h"

#include <cstdint>
#include <functional>
#include <optional>
#include <string>

// Sends one attempt of a call of goakt::Client to one node (wire/internal/client.proto).
namespace goakt::remote {

class Client;

// One call, such as a tell or an ask, that a goakt::Client sends to a node.
struct ClientCall {
  enum class Type : std::uint8_t {
    probe,
    tell,
    ask,
    spawn,
    stop,
    restart,
    reinstate,
    lookup,
    kinds
  };

  Type type = Type::probe;
  std::string actor = {};
  std::optional<GrainId> grain = {};  // instead of an actor
  std::string kind = {};              // of a spawn
  Message message = {};
  bool is_repeated = false;  // an earlier attempt may have been applied
  std::string token = {};    // sent only with a stop, a restart and a reinstatement
};

// The result of sending a ClientCall to one node. It tells the client whether it is safe to retry
// the call on another node.
struct ClientAttempt {
  enum class Outcome : std::uint8_t {
    completed,       // the result is that of the call
    not_begun,       // the call has certainly had no effect
    not_repeatable,  // the same, and other nodes would refuse it too
    unanswered,      // the node may have begun the call
  };

  Outcome outcome = Outcome::completed;
  // The reply of an ask, the address of an actor as a std::string, the kinds as a std::vector of
  // them, or an empty message.
  Result<Message> result = Message();
  bool is_cordoned = false;
};

// Calls `done` once, on any thread: if the node does not respond, a second after `timeout`. The
// dialer of the client must report all of its errors as `unreachable`.
void attempt_call(Client& client, const HostPort& node, const ClientCall& call, Duration timeout,
                  std::function<void(ClientAttempt)> done);

}  // namespace goakt::remote
