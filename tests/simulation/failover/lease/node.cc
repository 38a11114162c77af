#include "tests/simulation/failover/lease/node.h"

#include "tests/simulation/addresses.h"

#include <algorithm>
#include <chrono>
#include <utility>

namespace sim::lease {

using namespace std::chrono_literals;

namespace {

goakt::gossip::Config gossip_config(const cluster::MemberProcess& self) {
  auto config = goakt::gossip::Config::lan();
  config.wire.compress = false;
  config.meta = std::to_string(self.birthdate);
  return config;
}

}  // namespace

Node::Node(World& world, MachineId id, Database& database, Log log, Options options)
    : world_(world),
      id_(id),
      database_(database),
      log_(std::move(log)),
      options_(std::move(options)),
      clock_(world, id),
      executor_(std::bind_front(&World::post, &world, id)),
      self_{clock_.wall().time_since_epoch().count(), address_of(id), address_of(id)},
      gossip_(world, id, gossip_config(self_), world.random()()),
      search_(options_.setup == Setup::anchored),
      resolver_(clock_, options_.split_brain),
      lease_(clock_, executor_,
             {.node = {key_, std::to_string(id), self_.address, options_.datacenter},
              .timeout = options_.split_brain.timeout,
              .predecessor = options_.predecessor,
              .random_seed = world.random()(),
              .exchange = std::bind_front(&Node::exchange, this),
              .on_status = std::bind_front(&Node::on_lease_status, this)}) {}

Node::~Node() {
  lease_.close();
  resolver_.close();
}

void Node::start(TimePoint now) {
  gossip_.start(now);
  gossip_.search(now, options_.seeds, world_.random()());
  if (options_.setup == Setup::etcd) {
    lease_.start([this] { return sessions(); });
  } else {
    open_resolver();
    lease_.start(resolver_);
    post_repeatedly(executor_, 500ms, [this] { start_missing_actors(); });
  }
  follow_gossip();
}

void Node::leave() {
  actors_.reset();
  is_active_ = has_session_ = false;
  resolver_.leave();
  gossip_.leave(clock_.now());
  lease_.leave([this](const goakt::Status&) { has_left_ = true; });
}

// -- the resolver and the actors

void Node::open_resolver() {
  cluster::SplitBrainResolver::Transport transport;
  transport.send_packet = [this](const std::string& to, const std::string& bytes) {
    gossip_.send_packet(clock_.now(), machine_at(to), bytes);
  };
  transport.send_reliably = [this](const auto& to, std::string bytes, auto on_refused) {
    gossip_.send_reliably(clock_.now(), machine_at(to.address), std::move(bytes), on_refused);
  };
  transport.join = [this](const std::string& to) { gossip_.join(clock_.now(), {machine_at(to)}); };
  transport.declare_dead = [this](const cluster::MemberProcess& member) {
    gossip_.declare_dead(clock_.now(), membership::name_of(machine_at(member.address)));
  };
  resolver_.open(self_, std::move(transport));
  resolver_.on_tick_needed(
      [this](Duration delay) { executor_(delay, [this] { resolver_.tick(); }); });
}

void Node::on_resolver_state(const cluster::SplitBrainStatus& status) {
  log("is " + std::string(to_string(status.state)));
  is_active_ = status.runs_actors();
  if (status.state != cluster::ResolverState::down) return;
  actors_.reset();
  ++downs_;
}

bool Node::is_working() const {
  if (options_.setup == Setup::etcd) return search_.has_ended() && has_session_;
  return is_active_ && !pause_.has_begun();
}

void Node::start_missing_actors() {
  if (!is_working()) return;
  Actors taken = actors_ | claims_;
  for (const Node* const peer : peers()) taken |= peer->actors_;
  for (std::size_t actor = 0; actor < taken.size(); ++actor) {
    // The chance spreads the actors.
    if (taken[actor] || (present_.size() > 1 && world_.random().chance(0.3))) continue;
    claims_.set(actor);
    resolver_.admit(std::to_string(actor), 0, true, [this, actor](const goakt::Status& admitted) {
      claims_.reset(actor);
      if (!admitted) return;
      log("starts actor " + std::to_string(actor));
      actors_.set(actor);
    });
  }
}

// -- the lease

cluster::StoreLease::Sessions Node::sessions() const {
  cluster::StoreLease::Sessions result{.has_own = is_working()};
  for (const auto& [id, key] : present_)
    if (id != id_) result.others.insert(key);
  for (const Node* const peer : peers())
    if (!peer->is_working()) result.others.erase(peer->key_);
  return result;
}

void Node::exchange(storage::LeaseRequest request, Database::Done done) {
  const int number = ++requests_;
  open_exchange_ = std::move(done);
  database_.exchange(id_, std::move(request),
                     [&world = world_, id = id_, key = key_, number](auto view) {
                       Node& node = node_at(world, id);
                       if (node.key_ == key) node.end_exchange(number, std::move(view));
                     });
  executor_(options_.split_brain.timeout, [this, number] {
    end_exchange(number, goakt::fail(goakt::ErrorCode::request_timeout));
  });
}

void Node::end_exchange(int request, goakt::Result<storage::LeaseView> view) {
  if (request != requests_ || !open_exchange_) return;
  const std::uint64_t server = view ? view->server : 0;
  if (server != contact_.server || !has_reached_database_for({}))
    contact_ = {.server = server, .first = world_.now()};
  contact_.last = world_.now();
  std::exchange(open_exchange_, nullptr)(std::move(view));
}

bool Node::has_reached_database_for(Duration time) const {
  return contact_.server == database_.server() && contact_.last - contact_.first >= time &&
         world_.now() - contact_.last < options_.split_brain.timeout;
}

void Node::on_lease_status(const cluster::LeaseStatus& status) {
  pass_ = status.pass;
  record_ = status.record;
  if (options_.setup != Setup::anchored || status.rows.empty()) return;
  Ids seeds;
  for (const storage::LeaseRow& row : status.rows)
    if (record_.find(row.node.process) || row.silence < 3s)
      seeds.push_back(machine_at(row.node.address));
  if (std::exchange(seeds_, seeds) != seeds) gossip_.set_seeds(clock_.now(), seeds);
  search_.on_seeds();
}

// -- the members

void Node::connection_lost(MachineId other) {
  gossip_.connection_lost(clock_.now(), membership::name_of(other));
}

void Node::follow_gossip() {
  const membership::Observed seen = gossip_.take();
  for (const auto& event : seen.events) on_event(event);
  for (const auto& bytes : seen.data) resolver_.on_message(bytes);
  for (const auto& on_refused : seen.refusals) on_refused();
  if (!search_.has_ended()) continue_search();
}

void Node::on_event(const goakt::gossip::MemberEvent& event) {
  using cluster::Presence;
  const auto& member = event.member;
  const MachineId other = membership::machine_at(member.endpoint);
  const cluster::MemberProcess process{std::stoll(member.meta.bytes), address_of(other),
                                       address_of(other)};
  present_.erase(other);
  if (member.is_present()) present_[other] = process.key();
  if (other == id_) return;
  log("sees " + std::to_string(other) + " " + std::string(state_name(member.state)));
  const Presence absence =
      member.state == goakt::gossip::State::left ? Presence::left : Presence::failed;
  resolver_.on_member(process, member.is_present() ? Presence::present : absence, true);
}

std::vector<const Node*> Node::peers() const {
  std::vector<const Node*> nodes;
  for (const auto& [id, key] : present_)
    if (id != id_ && world_.is_up(id) && node_at(world_, id).key_ == key)
      nodes.push_back(&node_at(world_, id));
  return nodes;
}

bool Node::is_settled_with(const Ids& ids) const {
  return (options_.setup == Setup::etcd || resolver_.is_settled()) &&
         present_.size() == ids.size() && peers().size() + 1 == ids.size() &&
         std::ranges::all_of(ids, [this](MachineId id) { return present_.contains(id); });
}

// As node::LeaseKeeper::join does. With seeds, this stands for a quorum.
void Node::continue_search() {
  const bool is_anchored = options_.setup == Setup::anchored;
  const auto is_listed = [this](const auto& member) { return record_.find(member.second); };
  const auto runs = [](const Node* peer) { return peer->search_.has_ended(); };
  const bool meets_cluster =
      is_anchored ? std::ranges::any_of(present_, is_listed) : std::ranges::any_of(peers(), runs);
  const bool may_found = is_anchored ? pass_.ticket != 0 : options_.seeds.empty();
  if (!may_found &&
      !search_.is_over(clock_.now(), gossip_.join_policy(), {present_.size() > 1, !meets_cluster}))
    return;
  search_.end();
  if (options_.setup == Setup::etcd) return lease_.wake();
  const auto use_of = [this](const std::string& name, cluster::Version) {
    const std::size_t actor = std::stoul(name);
    if (actors_[actor]) return cluster::NameUse::held;
    return claims_[actor] ? cluster::NameUse::claiming : cluster::NameUse::none;
  };
  resolver_.start({.on_state = std::bind_front(&Node::on_resolver_state, this),
                   .use_of = use_of,
                   .on_deadline = [this](TimePoint time) { pause_.resolver_deadline = time; }});
}

// -- the machine

void Node::packet_received(TimePoint now, MachineId from, std::string_view bytes) {
  gossip_.packet_received(now, from, bytes);
  follow_gossip();
}

StreamId Node::stream_accepted(TimePoint now, MachineId from, Port port) {
  return gossip_.stream_accepted(now, from, port);
}

void Node::stream_opened(TimePoint now, StreamId stream) {
  gossip_.stream_opened(now, stream);
  follow_gossip();
}

void Node::stream_received(TimePoint now, StreamId stream, std::string_view bytes) {
  gossip_.stream_received(now, stream, bytes);
  follow_gossip();
}

void Node::stream_closed(TimePoint now, StreamId stream, const std::string& why) {
  gossip_.stream_closed(now, stream, why);
  follow_gossip();
}

void Node::advance(TimePoint now) {
  gossip_.advance(now);
  follow_gossip();
}

void Node::run(TimePoint, const std::function<void()>& task) {
  task();
  follow_gossip();
}

}  // namespace sim::lease
