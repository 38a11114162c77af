#pragma once

#include "goakt/cluster/gossip/endpoint.h"
#include "goakt/cluster/gossip/member.h"

#include <cstddef>
#include <cstdint>
#include <string>
#include <variant>
#include <vector>

// The outputs of a Memberlist: I/O to perform, events and results. The caller executes them in
// order and reports what happens as new inputs.
namespace goakt::gossip {

using StreamId = std::uint64_t;
using PacketId = std::uint64_t;
using CallId = std::uint64_t;

struct SendPacket {
  PacketId id = 0;
  Endpoint to;
  std::string bytes;
};

struct OpenStream {
  StreamId stream = 0;
  Endpoint to;
};

struct WriteStream {
  StreamId stream = 0;
  std::string bytes;
};

// Closes the stream after all written bytes were sent. The Memberlist ignores later inputs for it.
struct CloseStream {
  StreamId stream = 0;
};

// A change of the member list. The local member's own join is the first event.
struct MemberEvent {
  enum class Kind : std::uint8_t { join, update, leave, conflict };

  Kind kind = Kind::join;
  MemberInfo member;
  // Set for a conflict: the member at another address that claims the same name.
  MemberInfo other = {};
};

// A message that another member's application sent.
struct UserData {
  std::string bytes;
};

// A message of Memberlist::ask. Its stream stays open for Memberlist::respond.
struct UserRequest {
  StreamId stream = 0;
  std::string bytes;
};

// The application state that another member sent in a push/pull (Delegate::local_state).
struct RemoteState {
  std::string bytes;
  bool join = false;
};

// The stream of another node was closed because its data was not understood or had another label.
struct StreamRejected {
  Endpoint from;
  std::string reason;
};

// A probed member has acknowledged a direct ping.
struct PingCompleted {
  std::string name;
  Duration round_trip{};
  std::string payload;
};

// The result of an asynchronous call, such as Memberlist::join.
struct CallDone {
  CallId call = 0;
  // Set for a join: the number of addresses at which a push/pull succeeded.
  std::size_t reached = 0;
  // Empty on success.
  std::string error = {};
  // Set for Memberlist::ask.
  std::string response = {};
};

using Output = std::variant<SendPacket, OpenStream, WriteStream, CloseStream, MemberEvent, UserData,
                            UserRequest, RemoteState, StreamRejected, PingCompleted, CallDone>;
using Outputs = std::vector<Output>;

}  // namespace goakt::gossip
