#include "goakt/cluster/go/io/go_successors.h"

#include "goakt/actor/quarantine/quarantine.h"
#include "goakt/base/async/block_on.h"
#include "goakt/base/formats/type_names.h"
#include "goakt/cluster/members/cluster_view.h"
#include "goakt/cluster/store/actor_record.h"
#include "goakt/cluster/store/keys.h"
#include "goakt/cluster/store/store.h"
#include "goakt/cluster/timing.h"
#include "goakt/remote/peer_client.h"
#include "goakt/remote/wire/member_requests.h"

#include <algorithm>
#include <chrono>
#include <string>
#include <utility>
#include <vector>

namespace goakt::cluster {

namespace {

// GoAkt sends the actors to so many members too, because the leader may fail.
constexpr std::size_t kReceivers = 3;

// Returns the records of the node's relocatable actors whose kinds are in `kinds`.
std::vector<std::string> find_records(Store& store, const NodeAddress& node,
                                      const std::vector<std::string>& kinds,
                                      const Quarantine& quarantine) {
  auto entries = coro::block_on([&] { return store.list(kActorPrefix); }, kGoHandOverTimeout);
  std::vector<std::string> records;
  if (!entries) return records;
  for (StoreEntry& entry : *entries) {
    const auto record = ActorRecord::decode(entry.value);
    if (record && record->relocatable && record->owner.node == node &&
        quarantine.admit(record->name()) &&
        std::any_of(kinds.begin(), kinds.end(), [&](const std::string& kind) {
          return names::is_same_type(kind, record->kind);
        }))
      records.push_back(std::move(entry.value));
  }
  return records;
}

// GoAkt accepts a single request from a node, so the largest records may have to be left out.
std::vector<std::string> fit_into(std::size_t bytes, std::vector<std::string> records,
                                  const Logger& log) {
  std::ranges::stable_sort(records, {}, [](const std::string& record) { return record.size(); });
  std::vector<std::string> kept;
  for (std::string& record : records) {
    if (record.size() <= bytes) {
      bytes -= record.size();
      kept.push_back(std::move(record));
    } else {
      log.warn("an actor is not relocated, because the records exceed remoting.max-frame-size",
               {{"actor", std::string(ActorRecord::decode(record)->address.name())}});
    }
  }
  return kept;
}

}  // namespace

void hand_over_to_go_members(const ClusterView& view, remote::Client& client, Store& store,
                             const Logger& log) {
  std::vector<const Member*> successors;
  for (const Member& peer : view.peers()) {
    if (peer.abilities.coordinates) return;
    if (successors.size() < kReceivers) successors.push_back(&peer);
  }
  if (successors.empty()) return;
  const Member& self = view.self();
  const auto kinds =
      client.call(successors.front()->address(), wire::GetKinds(), kGoHandOverTimeout).get();
  if (!kinds)
    return log.warn("the actors are not relocated", {{"reason", kinds.error().message()}});
  const wire::AnnounceLeave leaving{
      .host = self.node.host,
      .remoting_port = self.node.remoting_port,
      .peers_port = self.node.peers_port,
      .records = fit_into(
          client.max_batch_bytes(),
          find_records(store, self.address(), *kinds, quarantine_of(client.runtime().system())),
          log)};
  if (leaving.records.empty()) return;
  for (const Member* successor : successors)
    if (const Status told = client.call(successor->address(), leaving, kGoHandOverTimeout).get();
        !told)
      log.warn("a member cannot relocate the actors",
               {{"node", successor->id.text()}, {"reason", told.error().message()}});
}

}  // namespace goakt::cluster
