#pragma once

#include "goakt/actor/metric.h"
#include "goakt/actor/move.h"
#include "goakt/actor/passivation.h"
#include "goakt/actor/spawn_options.h"
#include "goakt/base/address.h"
#include "goakt/base/clock.h"
#include "goakt/base/export.h"
#include "goakt/base/result.h"

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace google::protobuf {
class MessageLite;
}

namespace goakt::remoting {

class Client;

// The header of a lookup that names the datacenter for which it is meant.
inline constexpr std::string_view kDatacenterHeader = "goaktd-datacenter";
// The header of a request for the state that asks for RemoteAccess::has_actor instead.
inline constexpr std::string_view kHasActorHeader = "goaktd-has-actor";

// An actor to be spawned on another node. Go nodes have no options of kinds: there, the actor is
// not passivated unless `options` say so.
struct RemoteSpawn {
  std::string name = {};
  std::string kind = {};
  std::string parent = {};   // on Go nodes of the same kind; empty: the user guardian
  KindOptions options = {};  // the role has no effect with a parent
  // If an actor of that name is running on the node, fail with actor_already_exists instead of
  // returning it. Members of a cluster always fail, and other Go nodes always return it.
  bool unique = false;
};

// Returns an encoded internalpb.Actor that has only these options, without the role. Empty if a
// dependency cannot be marshalled, so that the actor cannot be spawned on another node.
GOAKT_API std::optional<std::string> encode_options(const KindOptions& options);

// The states that can be queried. The values are those of GoAkt's protocol.
enum class RemoteState : std::uint8_t {
  running = 1,
  suspended = 2,
  stopping = 3,
  relocatable = 4,
  singleton = 5,
};

// Queries and commands about the actors of another node, C++ or Go. Actors are identified by name,
// a child by PARENT/NAME; guardians are included. Calls without a callback block, so do not make
// them in an actor. The others return at once, and call `done` once, on any thread. Thread-safe.
//
// Errors: address_not_found if the actor does not exist, and other errors of the node, converted by
// wire::from_remote(); unreachable, connection_lost, request_timeout, invalid_response.
class GOAKT_API Peer {
 public:
  template <class T>
  using Callback = std::function<void(Result<T>)>;

  // `host` and `port` must be those of the node's configuration: it rejects requests that name
  // another address, even if they reach it.
  Peer(Client& client, std::string host, std::uint16_t port, Duration timeout)
      : client_(client), host_(std::move(host)), port_(port), timeout_(timeout) {}

  const std::string& host() const { return host_; }

  std::uint16_t port() const { return port_; }

  // Returns the duration of one request and its response.
  [[nodiscard]] Result<Duration> ping() const;

  [[nodiscard]] Result<Address> find(std::string_view name) const;
  // The same for a member of the datacenter with that id. Error: also datacenter_record_not_found
  // if the node is a goaktd outside of it.
  void find_in(std::string_view datacenter, std::string_view name,
               std::function<void(Result<Address>)> done) const;
  // Returns the address of the new actor, or that of the actor that is running on that node under
  // the same name. Errors: type_not_registered, actor_already_exists.
  [[nodiscard]] Result<Address> spawn(const RemoteSpawn& spawn) const;

  // Gets the number of actors on a member of a cluster.
  void load(Callback<std::uint64_t> done) const;
  // Gets the kinds of actors that a member of a cluster can run, in lower case.
  void kinds(Callback<std::vector<std::string>> done) const;

  struct NotRelocated {
    std::string name;
    std::string reason;
  };

  // Lets a member start actors of `departed`, HOST:PORT, again. The records are encoded messages
  // internalpb.Actor. Gets those that it could not start; an actor that already runs, on any node,
  // counts as started.
  void relocate(const std::string& departed, const std::vector<std::string>& records,
                Callback<std::vector<NotRelocated>> done) const;

  // The same for grains and a GoAkt (Go) member. The records are encoded messages internalpb.Grain,
  // and the failures have their ids as names.
  void activate_grains(const std::string& departed, const std::vector<std::string>& records,
                       Callback<std::vector<NotRelocated>> done) const;
  // Gets the top-level actors and the singletons that run on a GoAkt (Go) member.
  void go_actors(Callback<std::vector<Address>> done) const;

  // An actor that this node has stopped so that a member continues it.
  struct Moving {
    std::string name;
    Arrival arrival;  // its record is an encoded internalpb.Actor
  };

  // Lets a goaktd member take over actors of `source`, HOST:PORT. Gets for each of them whether it
  // has started there. Sends as many requests as their size requires, at the same time.
  void take_over(const std::string& source, const std::vector<Moving>& actors,
                 Callback<std::vector<Status>> done) const;
  // Gets RemoteAccess::has_actor of the node. For GoAkt (Go), an actor that is suspended counts as
  // paused. Takes the connection of tells.
  void has_actor(std::string_view name, Callback<bool> done) const;
  // Lets a goaktd member look up these names again.
  void forget_names(const std::vector<std::string>& names, Callback<void> done) const;
  // Passes an encoded report to PlacementHandler::take_singletons of a goaktd member.
  void report_singletons(const std::string& report, Callback<void> done) const;

  // Lets a GoAkt (Go) member start an actor from its encoded record, with all of its options. The
  // store must not have a record of the name. GoAkt chooses the member of a singleton itself, so a
  // singleton remains one only with `may_run_elsewhere`.
  void spawn_again(const std::string& record, bool may_run_elsewhere, Callback<void> done) const;

  // A node of the cluster that is about to leave.
  struct LeavingNode {
    std::string host;
    std::uint16_t remoting_port = 0;
    std::uint16_t peers_port = 0;
    // Of its relocatable actors: encoded messages internalpb.Actor.
    std::vector<std::string> records;
  };

  // Tells a GoAkt (Go) member which actors the members must start again when the node has left.
  [[nodiscard]] Status announce_leave(const LeavingNode& node) const;

  // Error: address_not_found if the actor does not exist.
  [[nodiscard]] Status stop(std::string_view name) const;
  // These two succeed if the actor does not exist, as in GoAkt.
  [[nodiscard]] Status restart(std::string_view name) const;
  [[nodiscard]] Status reinstate(std::string_view name) const;

  [[nodiscard]] Result<bool> is(std::string_view name, RemoteState state) const;
  [[nodiscard]] Result<std::string> kind(std::string_view name) const;
  // Returns "" if the actor has no role.
  [[nodiscard]] Result<std::string> role(std::string_view name) const;
  [[nodiscard]] Result<Address> parent(std::string_view name) const;
  // The order is unspecified.
  [[nodiscard]] Result<std::vector<Address>> children(std::string_view name) const;
  [[nodiscard]] Result<std::uint64_t> stash_size(std::string_view name) const;
  [[nodiscard]] Result<Passivation> passivation(std::string_view name) const;
  // The protocol has no field for the size of the mailbox.
  [[nodiscard]] Result<ActorMetric> metric(std::string_view name) const;

  // A dependency as it is sent, not deserialized.
  struct MarshalledDependency {
    std::string id;
    std::string type_name;
    std::string bytes;
  };

  [[nodiscard]] Result<std::vector<MarshalledDependency>> dependencies(std::string_view name) const;

 private:
  [[nodiscard]] Status call(const google::protobuf::MessageLite& request,
                            google::protobuf::MessageLite& response) const;
  // Passes the result of `convert` for the response to `done`.
  template <class Response, class T, class Convert>
  void send(const google::protobuf::MessageLite& request, Callback<T> done, Convert convert) const;
  template <class Response, class Request>
  [[nodiscard]] Result<Response> ask(Request request) const;
  template <class Response, class Request>
  [[nodiscard]] Result<Response> about(std::string_view name) const;

  Client& client_;
  const std::string host_;
  const std::uint16_t port_;
  const Duration timeout_;
};

}  // namespace goakt::remoting
