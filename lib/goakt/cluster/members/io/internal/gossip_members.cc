#include "goakt/cluster/members/io/internal/gossip_members.h"

#include "goakt/cluster/dmap/io/map_service.h"
#include "goakt/cluster/go/adapter.h"
#include "goakt/cluster/gossip/io/addresses.h"
#include "goakt/cluster/members/io/internal/resolver_link.h"

#include <algorithm>
#include <string_view>
#include <utility>

namespace goakt::cluster {

namespace {

Liveness liveness_of(gossip::State state) {
  if (state == gossip::State::alive) return Liveness::alive;
  if (state == gossip::State::suspect) return Liveness::suspect;
  return state == gossip::State::dead ? Liveness::failed : Liveness::left;
}

}  // namespace

std::string address_text(const gossip::Endpoint& address) {
  const auto endpoint = gossip::to_net(address);
  return endpoint ? endpoint->to_string() : std::string();
}

GossipEntry::GossipEntry(const gossip::MemberInfo& info) : address(address_text(info.endpoint)) {
  if (auto decoded = dmap::MemberRecord::decode(info.meta.bytes)) record = *std::move(decoded);
  const auto node = record ? NodeMeta::parse(record->meta) : std::nullopt;
  const WallTime birthdate{std::chrono::nanoseconds(record ? record->birthdate : 0)};
  member = node ? member_of(*node, birthdate)
                : Member{.birthdate = birthdate, .abilities = Abilities::none()};
  member.id = member.status.id = MemberId(info.name);
  member.gossip = {.liveness = liveness_of(info.state),
                   .address = parse_host_port(address).value_or(HostPort()),
                   .incarnation = info.incarnation};
}

std::vector<GossipMembers::Change> GossipMembers::update(
    const std::vector<gossip::MemberStatus>& table, const std::vector<gossip::MemberEvent>& events,
    ResolverLink* resolver) {
  std::vector<Change> changes;
  for (const gossip::MemberEvent& event : events) {
    if (event.kind != gossip::MemberEvent::Kind::conflict)
      changes.push_back(apply(event));
    else
      options_.log.warn("two members have the same id",
                        {{"node", event.member.name},
                         {"gossip", address_text(event.member.endpoint)},
                         {"other", address_text(event.other.endpoint)}});
  }
  apply(table);

  std::vector<Member> members;
  for (const auto& [id, entry] : entries_) members.push_back(entry.member);
  std::ranges::stable_sort(members, {}, &Member::birthdate);
  std::vector<dmap::MemberRecord> records;
  for (const Member& member : members)
    if (const auto& record = entries_.at(member.id).record;
        record && is_live(member.gossip.liveness) && !member.is_self)
      records.push_back(*record);

  options_.authority->observe(std::move(members), [&] {
    // Before the view, which must not show a member as gone and still be settled.
    for (const auto& [kind, entry] : changes)
      if (resolver != nullptr && !entry.member.is_self && entry.record && !entry.address.empty())
        resolver->on_member(entry.member, entry.address);
    // The view can end the first search, and a map that starts without the others would begin a
    // cluster of its own.
    if (options_.map && !changes.empty()) options_.map->set_members(std::move(records));
  });
  return changes;
}

GossipMembers::Change GossipMembers::apply(const gossip::MemberEvent& event) {
  GossipEntry entry(event.member);
  Member& member = entry.member;
  member.is_self = member.id == view_.self_id();
  if (event.kind == gossip::MemberEvent::Kind::leave) {
    view_.names().set_departed(member.id.text());
  } else {
    view_.names().add({member.id.text(), member.address().text(), member.node.name});
    if (!entry.record)
      options_.log.warn("invalid metadata of a member",
                        {{"node", member.id.text()}, {"gossip", entry.address}});
    if (!member.is_self) check_store(member);
  }
  entries_.insert_or_assign(member.id, entry);
  return {event.kind, std::move(entry)};
}

void GossipMembers::check_store(const Member& member) const {
  const auto store_of = [this](const MemberId& id) -> std::string_view {
    const auto found = entries_.find(id);
    if (found == entries_.end() || !is_live(found->second.member.gossip.liveness)) return {};
    return found->second.member.node.store();
  };
  const std::string_view store = member.node.store();
  const std::string_view own = store_of(view_.self_id());
  if (!store.empty() && !own.empty() && store != own && store != store_of(member.id))
    options_.log.error("a member uses another actor registry, so an actor can run twice",
                       {{"node", view_.name_of(member.id)}});
}

void GossipMembers::apply(const std::vector<gossip::MemberStatus>& table) {
  auto former = std::exchange(entries_, {});
  for (const gossip::MemberStatus& status : table) {
    auto entry = former.extract(MemberId(status.name));
    if (!entry) continue;
    Member::Gossip& state = entry.mapped().member.gossip;
    state.liveness = liveness_of(status.state);
    state.since = status.since;
    state.incarnation = status.incarnation;
    entries_.insert(std::move(entry));
  }
}

void GossipMembers::report(const std::vector<Change>& changes, bool reports_leader) {
  const ClusterView view = view_.get();
  if (options_.on_peers) options_.on_peers(view);
  for (const auto& [kind, entry] : changes)
    if (!entry.member.is_self && kind != gossip::MemberEvent::Kind::update)
      report_member(entry.member);

  const MemberId before =
      std::exchange(leader_, view.leader() != nullptr ? view.leader()->id : MemberId());
  if (!reports_leader || leader_ == before) return;
  const std::string name = view_.name_of(leader_);
  options_.log.info("leader changed", {{"node", name}, {"before", view_.name_of(before)}});
  publish({MembershipEvent::Kind::leader_changed, leader_, {}, name});
}

void GossipMembers::report_member(const Member& member) const {
  using Kind = MembershipEvent::Kind;
  const std::string name = view_.name_of(member.id);
  const auto tell = [&](Kind kind, LogLevel level, const char* text) {
    options_.log.log(level, text, {{"node", name}, {"id", member.id.text()}});
    publish({kind, member.id, member.address(), name});
  };
  if (is_live(member.gossip.liveness))
    tell(Kind::joined, LogLevel::info, "member joined");
  else if (member.has_failed())
    tell(Kind::failed, LogLevel::warn, "member failed");
  else
    tell(Kind::left, LogLevel::info, "member left");
}

void GossipMembers::publish(const MembershipEvent& event) const {
  if (options_.on_event) options_.on_event(event);
  view_.notify();
}

}  // namespace goakt::cluster
