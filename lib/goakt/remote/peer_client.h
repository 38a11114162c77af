#pragma once

#include "goakt/actor/message/remote_actor.h"
#include "goakt/actor/pid.h"
#include "goakt/actor/ports/remote.h"
#include "goakt/base/address.h"
#include "goakt/base/clock.h"
#include "goakt/base/export.h"
#include "goakt/base/result.h"
#include "goakt/net/function.h"
#include "goakt/remote/duplex/message.h"
#include "goakt/remote/protocol.h"
#include "goakt/remote/transport.h"
#include "goakt/remote/wire/call.h"
#include "goakt/remote/wire/frame.h"
#include "goakt/remote/wire/metadata.h"
#include "goakt/remote/wire/serializers.h"

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

namespace google::protobuf {
class MessageLite;
}

namespace goakt::remote {

class Endpoints;

// The options of a node's remoting client, which sends messages to other nodes. Where GoAkt has the
// same option, the default is that of GoAkt.
struct ClientOptions {
  std::shared_ptr<const wire::Serializers> serializers = {};  // null: protobuf messages only
  std::uint32_t max_frame_size = wire::kLargestMaxFrameSize;
  std::size_t messages_per_frame = 256;
  std::size_t max_frames_in_flight = 8;             // of tells, per node
  Duration tell_timeout = std::chrono::seconds(5);  // for the acknowledgement of a frame
  // A watch is given up after this time, unless the actor's node is a member of the cluster.
  Duration watch_timeout = std::chrono::seconds(5);
  Duration call_timeout = std::chrono::seconds(5);  // of commands, and of system messages
  std::size_t max_idle_connections = 32;            // per node
  Duration idle_timeout = std::chrono::seconds(1200);
  // A connection is closed when it has not been used for between one and two of these intervals,
  // and in any case before idle_timeout, unless that is zero.
  Duration sweep_interval = std::chrono::minutes(5);
  ProtocolOptions protocols = {};
};

// Counters of the messages and requests that a Client has sent since its creation.
struct ClientStats {
  std::uint64_t tells = 0;
  std::uint64_t failed_tells = 0;      // not acknowledged, and therefore dead letters
  std::uint64_t pending_tells = 0;     // queued or in flight now
  std::uint64_t backlogged_tells = 0;  // those of them that wait for a full mailbox
  std::uint64_t requests = 0;          // asks and others that wait for a response
  std::uint64_t failed_requests = 0;   // without a response
  std::uint64_t lost_connections = 0;  // of tells
  // Watch, unwatch and Terminated: those that are not acknowledged yet, and those that were given
  // up.
  std::uint64_t pending_system_messages = 0;
  std::uint64_t failed_system_messages = 0;
  std::uint64_t endpoints = 0;  // the nodes for which it has state now
};

// The client side of a node's remoting, which sends messages and requests to other nodes. It also
// creates the handles (Pids) of remote actors. A message to such a handle goes through this client.
//
// Thread-safe. The actor system must live until close() has returned. After that, the handles
// remain valid, but sending to them fails.
class GOAKT_INTERNAL_API Client final : public wire::RpcClient {
 public:
  // Beyond this number, unused handles are evicted (HandleTable).
  static constexpr std::size_t kKeptHandles = 262'144;
  // Beyond this number of nodes, there are no handles for the actors of further ones.
  static constexpr std::size_t kMaxEndpoints = 65'536;

  Client(ActorSystem& system, std::shared_ptr<Dialer> dialer, ClientOptions options = {});
  ~Client() override;
  Client(const Client&) = delete;
  Client& operator=(const Client&) = delete;

  // Returns the handle for an address, without checking that a remote actor exists. Does not block.
  // Errors: actor_not_found if the address belongs to this node and no such actor exists;
  // invalid_argument if the address has no valid port, and beyond kMaxEndpoints.
  [[nodiscard]] Result<Pid> pid_of(const Address& address);
  // The same without a handle, for an address of another node.
  [[nodiscard]] Result<RemoteActor> remote_actor(const Address& address);

  void begin(const HostPort& node, std::shared_ptr<wire::AnyCall> call, Duration timeout) override;

  std::size_t max_frame_size() const { return options_.max_frame_size; }

  std::size_t max_batch_bytes() const override { return options_.max_frame_size / 2; }

  bool prepare_wait(const std::function<bool()>& is_ready, Duration timeout) override;

  // Sends a request that carries a message of an application, and returns at once. The values of
  // `context`, which may be null, become the headers. Calls `done` once on any thread, with the
  // response, whose views are valid during that call. Other requests use call().
  void send(const std::string& host, std::uint16_t port,
            const google::protobuf::MessageLite& request, Duration timeout,
            Callback<duplex::Message> done, const MessageContext* context = nullptr);

  const wire::Serializers& serializers() const { return *options_.serializers; }

  const RemoteAccess& runtime() const noexcept { return runtime_; }

  // Counts how often the connection of tells to that node has ended. That happens as soon as the
  // node's process ends, if its machine and the network still work.
  std::uint64_t lost_connections(const std::string& host, std::uint16_t port);

  // Lets the asks that have been sent to that node fail with that error, and its open requests time
  // out now. Tells have a timeout of their own. Does not block.
  void fail_open_calls(const HostPort& node, const Error& why);

  // Returns the sums for all nodes.
  ClientStats stats();
  // Returns the addresses of the actors for whose full mailboxes tells have waited at least so
  // long.
  std::vector<std::string> congested_actors(Duration wait);

  // Returns a function that tells whether all tells that a tree or a grain has sent so far have
  // reached their mailboxes or become dead letters. `sender` is its top_level_path().
  std::function<bool()> mark_tells(const std::string& sender);
  // Returns a function that tells whether all tells that have been sent to an address so far have
  // been acknowledged or become dead letters.
  std::function<bool(const Address&)> mark_all_tells();

  // Rejects further messages, waits at most `timeout` until queued messages have been sent and
  // acknowledged, and closes all connections. Messages that remain become dead letters. Only the
  // first call has an effect.
  void close(Duration timeout);

 private:
  const RemoteAccess runtime_;
  const ClientOptions options_;
  const std::shared_ptr<Endpoints> endpoints_;
};

}  // namespace goakt::remote
