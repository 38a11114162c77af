#include "goakt/cluster/crdt/io/replication.h"

#include "goakt/actor/actor.h"
#include "goakt/actor/ports/remote.h"
#include "goakt/actor/receive_context.h"
#include "goakt/actor/system.h"
#include "goakt/base/host_port.h"
#include "goakt/base/limits.h"
#include "goakt/base/names.h"
#include "goakt/cluster/crdt/core/replicator.h"
#include "goakt/cluster/crdt/io/replicator_finder.h"
#include "goakt/cluster/crdt/replica.h"
#include "goakt/cluster/members/current_view.h"
#include "goakt/config/node_keys.h"
#include "goakt/remote/peer_client.h"
#include "goakt/remote/wire/member_requests.h"

#include <algorithm>
#include <chrono>
#include <internal/crdt.pb.h>
#include <utility>

namespace goakt::crdt {

namespace {

using internal::Replica;
using internal::ReplicatorFinder;
using internal::SyncCall;
using ProtocolMessage = google::protobuf::Message;

// Beyond this depth of its mailbox, the replicator drops messages. Anti-entropy makes up for them.
constexpr std::uint64_t kMaxReplicatorBacklog = 10'000;
constexpr std::chrono::seconds kCatchUpTimeout{3};

// Returns null unless the message is one of the protocol. Naming the types also registers them.
const ProtocolMessage* protocol_message(const MessageType& type, const void* value) {
  using namespace internalpb;
  static const MessageType* const kTypes[] = {
      &message_type<CRDTDelta>(),       &message_type<CRDTTombstone>(),
      &message_type<CRDTDigest>(),      &message_type<CRDTFullState>(),
      &message_type<CRDTDeltaBatch>(),  &message_type<CRDTReadRequest>(),
      &message_type<CRDTReadResponse>()};
  if (std::ranges::count(kTypes, &type) == 0) return nullptr;
  return static_cast<const ProtocolMessage*>(type.codec->as_protobuf(value));
}

// Encodes a message once for all its receivers.
UnknownMessage encoded(const ProtocolMessage& message) {
  return {std::string(message.GetTypeName()), message.SerializeAsString()};
}

std::string replicator_address(const cluster::NodeMeta& node) {
  return "goakt://" + node.system + "@" + node.remoting_address().text() + "/" +
         std::string(names::kReplicator);
}

Status sync_outcome(const SyncCall& call, const core::SyncResult& result) {
  if (result.is_complete()) return {};
  return fail(ErrorCode::request_timeout,
              "sync of \"" + call.key + "\": " + std::to_string(result.confirmed) + " of " +
                  std::to_string(result.members) + " members have responded, and " +
                  std::to_string(result.needed) + " are needed");
}

// Exchanges replicated data with other nodes. This actor passes incoming messages and membership
// changes to core::Replicator, which implements the protocol without I/O, and sends the messages
// that core::Replicator produces.
class ReplicatorActor final : public Actor {
 public:
  // The messages that it gets from this node, besides those of replica.h.
  struct Members {
    std::weak_ptr<const cluster::CurrentView> view;
  };

  struct Found {
    ReplicatorFinder::Node node;
    Result<std::vector<Address>> system_actors;
  };

  struct Answered {
    std::uint64_t ask;
    Result<Message> reply;
  };

  struct Due {};

  ReplicatorActor(Replica& replica, const core::ReplicatorOptions& options,
                  std::weak_ptr<remote::Client> client)
      : replica_(replica),
        options_(options),
        client_(std::move(client)),
        core_(replica.store, options) {}

  void receive(ReceiveContext& ctx) override {
    self_ = ctx.self();
    if (const auto* message = protocol_message(ctx.message_type(), ctx.message_value()))
      receive_from_peer(*message, ctx);
    else if (!receive_from_node(ctx))
      return ctx.unhandled();
    const TimePoint now = ctx.clock().now();
    if (now >= review_at_) review_peers(now);
    const TimePoint next = std::min(core_.advance(), review_at_);
    send_outputs();
    finish_syncs();
    if (knows_peers_ && core_.has_caught_up()) replica_.caught_up.finish({});
    if (next >= timer_at_) return;
    timer_at_ = next;
    ctx.schedule_once(Due(), std::max(next, now) - now, "due");
  }

  Status post_stop(Context&) override {
    core_.flush();
    send_outputs();
    return {};
  }

 private:
  bool receive_from_node(ReceiveContext& ctx) {
    return ctx.match(
        [](const internal::LocalChanges&) {}, [this](const Due&) { timer_at_ = TimePoint::max(); },
        [this](const std::shared_ptr<SyncCall>& call) { begin_sync(call); },
        [this](const Answered& answered) {
          const Result<Message>& reply = answered.reply;
          core_.answered(answered.ask, reply && *reply
                                           ? protocol_message(reply->type(), reply->get()->value())
                                           : nullptr);
        },
        [&](const Members& members) {
          // GoAkt (Go) publishes its deltas there.
          ctx.subscribe(core::kTopic);
          view_ = members.view;
          review_at_ = TimePoint::min();
        },
        [this](const OtherDatacenters& datacenters) {
          datacenters_ = datacenters;
          review_at_ = TimePoint::min();
        },
        [&](const Found& found) {
          finder_.answered(found.node, found.system_actors, ctx.clock().now());
          review_at_ = TimePoint::min();
        });
  }

  void receive_from_peer(const ProtocolMessage& message, ReceiveContext& ctx) {
    if (at_limit(Limit::replicator_messages, self_.mailbox_depth() > kMaxReplicatorBacklog))
      return ctx.reject(Error(ErrorCode::overloaded));
    ++replica_.received;
    const Pid sender = ctx.sender();
    const core::Replicator::Received received =
        core_.receive(sender ? sender.path() : std::string(), message);
    if (received.reply && ctx.is_ask()) ctx.response(encoded(*received.reply));
    if (received.status) return;
    ++replica_.refused;
    // Anti-entropy repeats whatever keeps the copies apart.
    replica_.report("data of another node is refused: " + received.status.error().message(),
                    4 * options_.anti_entropy_interval);
  }

  // -- Peers

  void review_peers(TimePoint now) {
    review_at_ = TimePoint::max();
    const auto view = view_.lock();
    const auto client = client_.lock();
    if (!view || !client) return;
    const bool is_leader = review_members(view->get());
    if (finder_.has_asked_all() && !std::exchange(knows_peers_, true))
      for (const auto& call : std::exchange(early_syncs_, {})) begin_sync(call);
    if (datacenters_ && knows_peers_) review_datacenters(is_leader);
    for (const ReplicatorFinder::Node& node : finder_.take_due(now)) ask_for_actors(*client, node);
    review_at_ = finder_.next_due();
    if (datacenters_) review_at_ = std::min(review_at_, now + options_.datacenter_interval);
  }

  // Returns true if this node is the oldest goaktd that has a replicator.
  bool review_members(const cluster::ClusterView& view) {
    bool is_oldest = false;
    peers_.clear();
    for (const cluster::Member& member : view.present()) {
      if (member.is_self) {
        is_oldest = std::ranges::none_of(peers_, &core::Peer::is_extended);
      } else if (member.abilities.extends_replication) {
        if (member.abilities.replicates) peers_.push_back({replicator_address(member.node), true});
      } else if (std::string found = finder_.find({member.address().text(), member.birthdate});
                 !found.empty()) {
        peers_.push_back({std::move(found), false});
      }
    }
    replica_.peers = peers_.size();
    core_.set_peers(peers_);
    return is_oldest;
  }

  void review_datacenters(bool is_leader) {
    std::map<std::string, std::vector<std::string>> replicators;
    if (is_leader)
      for (const auto& [id, endpoints] : datacenters_())
        for (const std::string& endpoint : endpoints)
          if (std::string found = finder_.find({endpoint}); !found.empty())
            replicators[id].push_back(std::move(found));
    core_.set_datacenters(replicators);
  }

  void ask_for_actors(remote::Client& client, const ReplicatorFinder::Node& node) {
    const auto answer = [runtime = replica_.runtime, self = self_,
                         node](Result<std::vector<Address>> all) {
      static_cast<void>(runtime.tell(self, Message::of(Found{node, std::move(all)}), self));
    };
    const auto target = parse_host_port(node.host_port);
    if (!target) return answer(fail(ErrorCode::invalid_host));
    client
        .call(*target, wire::GetChildren{std::string(names::kSystemGuardian)},
              core::Replicator::kAskTimeout)
        .then(answer);
  }

  // -- Output

  void send_outputs() {
    for (const core::Output& output : core_.take_outputs()) {
      UnknownMessage message = encoded(*output.message);
      switch (output.kind) {
        // GoAkt accepts these as tells too. The topic would also reach members without a
        // replicator.
        case core::Output::Kind::publish:
          for (const core::Peer& peer : peers_) tell(peer.address, message);
          break;
        case core::Output::Kind::tell:
          tell(output.to, std::move(message));
          break;
        case core::Output::Kind::ask:
          ask(output.to, std::move(message), output.ask);
          break;
      }
    }
  }

  Result<Pid> replicator_at(const std::string& text) const {
    const auto client = client_.lock();
    if (!client) return fail(ErrorCode::remoting_disabled);
    GOAKT_TRY(const Address address, Address::parse(text));
    if (address.qualified_name() != names::kReplicator) return fail(ErrorCode::actor_not_found);
    return client->pid_of(address);
  }

  // Anti-entropy makes up for a message that is lost.
  void tell(const std::string& to, UnknownMessage message) {
    const Result<Pid> receiver = replicator_at(to);
    if (receiver && replica_.runtime.tell(*receiver, Message::of(std::move(message)), self_))
      ++replica_.sent;
  }

  void ask(const std::string& to, UnknownMessage message, std::uint64_t id) {
    const auto answer = [runtime = replica_.runtime, self = self_, id](Result<Message> reply) {
      static_cast<void>(runtime.tell(self, Message::of(Answered{id, std::move(reply)}), self));
    };
    Result<Pid> receiver = replicator_at(to);
    if (!receiver) return answer(unexpected(std::move(receiver).error()));
    ++replica_.sent;
    replica_.runtime.ask_async(*receiver, Message::of(std::move(message)), self_,
                               core::Replicator::kAskTimeout, answer);
  }

  // -- Replicated::sync

  void begin_sync(const std::shared_ptr<SyncCall>& call) {
    using Quorum = core::Replicator::Quorum;
    // It would succeed as a majority of one.
    if (!knows_peers_) return early_syncs_.push_back(call);
    Result<std::uint64_t> id = core_.sync(
        call->key, call->level == Level::all ? Quorum::all : Quorum::majority, call->timeout);
    if (id)
      syncs_.emplace(*id, call);
    else
      call->finish(unexpected(std::move(id).error()));
  }

  void finish_syncs() {
    for (const core::SyncResult& result : core_.take_results())
      if (const auto ended = syncs_.extract(result.id))
        ended.mapped()->finish(sync_outcome(*ended.mapped(), result));
  }

  Replica& replica_;
  const core::ReplicatorOptions options_;
  const std::weak_ptr<remote::Client> client_;
  core::Replicator core_;
  Pid self_;
  std::weak_ptr<const cluster::CurrentView> view_;
  OtherDatacenters datacenters_;
  ReplicatorFinder finder_;
  std::vector<core::Peer> peers_;
  bool knows_peers_ = false;  // all that were members at the join
  std::vector<std::shared_ptr<SyncCall>> early_syncs_;
  TimePoint review_at_ = TimePoint::max();
  TimePoint timer_at_ = TimePoint::max();
  std::map<std::uint64_t, std::shared_ptr<SyncCall>> syncs_;
};

std::size_t max_frame_of(const config::Settings& settings) {
  return static_cast<std::size_t>(settings.get(config::kRemotingMaxFrameSize));
}

}  // namespace

void configure_store(ActorSystem& system, const config::Settings& settings) {
  core::StoreOptions options;
  options.tombstone_ttl = settings.get(config::kReplicationTombstoneTtl);
  // A merged value, which may be four times as large, then fills half a frame.
  options.max_value_size = max_frame_of(settings) / 8;
  Replica::of(system, options);
}

void start_replicator(ActorSystem& system, const config::Settings& settings,
                      std::weak_ptr<remote::Client> client) {
  Replica& replica = Replica::of(system);
  replica.is_disabled = !settings.get(config::kReplicationEnabled);
  if (replica.is_disabled) return;
  const core::ReplicatorOptions options{
      .address = replica.runtime.prefix() + std::string(names::kReplicator),
      .datacenter = {settings.get(config::kDatacenterName), settings.get(config::kDatacenterRegion),
                     settings.get(config::kDatacenterZone)},
      .anti_entropy_interval = settings.get(config::kReplicationAntiEntropyInterval),
      .datacenter_interval = settings.get(config::kReplicationDatacenterInterval),
      .part_size = max_frame_of(settings) / 16};
  replica.replicator.set(replica.runtime.actors().add_system_actor(
      names::kReplicator, std::make_unique<ReplicatorActor>(replica, options, std::move(client)),
      goakt::internal::behaviour_of<ReplicatorActor>()));
}

void replicate_with(ActorSystem& system, const std::shared_ptr<cluster::CurrentView>& view) {
  const Pid replicator = Replica::of(system).replicator.get();
  if (!replicator) return;
  const auto update = [runtime = RemoteAccess(system), replicator, weak = std::weak_ptr(view)] {
    static_cast<void>(
        runtime.tell(replicator, Message::of(ReplicatorActor::Members{weak}), replicator));
  };
  view->on_change(update);
  update();
}

void await_data(ActorSystem& system) {
  Replica& replica = Replica::of(system);
  if (replica.replicator.get()) replica.caught_up.wait_for(kCatchUpTimeout);
}

void replicate_with(ActorSystem& system, OtherDatacenters datacenters) {
  Replica::of(system).send_to_replicator(Message::of(std::move(datacenters)));
}

}  // namespace goakt::crdt
