#include "tests/simulation/failover/record_copies.h"

#include "goakt/cluster/dmap/entry.h"
#include "goakt/cluster/store/io/map_store.h"
#include "goakt/cluster/store/keys.h"

#include <algorithm>
#include <cstdint>
#include <iterator>
#include <optional>

namespace sim::failover {

namespace cluster = goakt::cluster;

namespace {

// Returns the later one of the member's primary copy and its backup.
std::optional<std::string> read_copy(map::Node& member, const std::string& key) {
  std::optional<std::string> value;
  // A member without a routing table would keep the request.
  if (!member.member().is_ready()) return value;
  std::int64_t latest = 0;
  const auto on_reply = [&](const goakt::dmap::Reply& reply) {
    const auto entry = reply.is_error() ? std::nullopt : goakt::dmap::Entry::decode(reply.text);
    if (!entry || entry->timestamp < latest) return;
    latest = entry->timestamp;
    value = entry->value;
  };
  member.request({"dm.getentry", cluster::kMapName, key}, on_reply);
  member.request({"dm.getentry", cluster::kMapName, key, "RC"}, on_reply);
  return value;
}

}  // namespace

void RecordCopies::update(const std::vector<std::string>& names,
                          const std::map<MachineId, map::Node*>& members) {
  const auto read = [&](const std::string& key) {
    Values values;
    for (const auto& [id, member] : members)
      if (auto value = read_copy(*member, key)) values[id] = *std::move(value);
    update(key, values);
    return values;
  };
  std::set<std::string> sessions;
  for (const auto& [key, known] : entries_)
    if (key.starts_with(cluster::kSessionPrefix) && !known.empty()) sessions.insert(key);
  for (const std::string& name : names)
    for (const auto& [id, value] : read(cluster::actor_key(name)))
      sessions.insert(cluster::session_key(cluster::ActorRecord::decode(value)->owner));
  for (const std::string& key : sessions) read(key);
}

void RecordCopies::update(const std::string& key, const Values& values) {
  auto& known = entries_[key];
  for (const auto& [id, value] : values) known.try_emplace(value);
  for (auto one = known.begin(); one != known.end();) {
    auto& [value, copies] = *one;
    const Ids earlier = std::exchange(copies.holders, {});
    for (const auto& [id, held] : values) {
      if (held == value) copies.holders.insert(id);
      if ((held == value) != earlier.contains(id)) copies.is_replaced = held != value;
    }
    const bool was_removed = copies.holders.empty() && !earlier.empty();
    one = was_removed ? known.erase(one) : std::next(one);
  }
}

void RecordCopies::on_exit(MachineId id) {
  for (auto& [key, known] : entries_)
    for (auto& [value, copies] : known) copies.holders.erase(id);
}

std::set<std::string> RecordCopies::lost_for(const std::vector<MachineId>& members) const {
  std::set<std::string> keys;
  for (const auto& [key, known] : entries_)
    for (const auto& [value, copies] : known) {
      const auto has_copy = [&ids = copies.holders](MachineId id) { return ids.contains(id); };
      if (!copies.is_replaced && std::ranges::none_of(members, has_copy)) keys.insert(key);
    }
  return keys;
}

}  // namespace sim::failover
