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

// An output of the Memberlist that asks its caller to close a stream after all written bytes have
// been sent. The Memberlist ignores later inputs for that stream.
struct CloseStream {
  StreamId stream = 0;
};

// An output of the Memberlist that reports a change of the member list. The first such event is
// always the join of the local member.
struct MemberEvent {
  enum class Kind : std::uint8_t { join, update, leave, conflict };

  Kind kind = Kind::join;
  MemberInfo member;
  // Set for a conflict: the member at another address that claims the same name.
  MemberInfo other = {};
};

// An output of the Memberlist that delivers a message from the application on another member.
struct UserData {
  std::string bytes;
};

// An output of the Memberlist that delivers a request which another member has sent with
// Memberlist::ask. The stream stays open, so that the application can answer with
// Memberlist::respond.
struct UserRequest {
  StreamId stream = 0;
  std::string bytes;
};

// An output of the Memberlist that reports that it has closed a stream from another node, because
// the data was invalid or carried the label of another cluster.
struct StreamRejected {
  Endpoint from;
  std::string reason;
};

// Why a stream has failed, as far as any code decides by it.
enum class StreamFault : std::uint8_t {
  other,
  // No process listens at the address.
  refused,
  // The peer has closed the stream without a response.
  closed_by_peer,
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
  // Set if the call has used one stream.
  StreamFault fault = StreamFault::other;
};

using Output = std::variant<SendPacket, OpenStream, WriteStream, CloseStream, MemberEvent, UserData,
                            UserRequest, StreamRejected, CallDone>;
using Outputs = std::vector<Output>;

}  // namespace goakt::gossip
