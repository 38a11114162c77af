#include "goakt/cluster/store/owner_label.h"

#include "goakt/base/hash.h"
#include "goakt/cluster/store/keys.h"
#include "goakt/remote/wire/record_owner.h"

#include <algorithm>
#include <cstdint>

namespace goakt::cluster {

namespace {

OwnerLabel hash_of_owner(const wire::RecordOwner& owner) {
  constexpr std::uint64_t kFactor = 0x9e3779b97f4a7c15;
  OwnerLabel label = stable_hash(owner.host);
  for (const std::uint64_t number : {owner.port, owner.birthdate, owner.session})
    label = label * kFactor + number;
  return label;
}

}  // namespace

OwnerLabel label_of(const NodeSession& session) {
  wire::RecordOwner owner{.birthdate = static_cast<std::uint64_t>(session.birthdate),
                          .session = session.number};
  owner.set_node(session.node.text());
  return hash_of_owner(owner);
}

OwnerLabel label_of_record(std::string_view key, std::string_view record) {
  return hash_of_owner(key.starts_with(kGrainPrefix) ? wire::owner_of_grain(record)
                                                     : wire::owner_of_actor(record));
}

std::vector<NodeSession> sessions_in(const std::vector<StoreEntry>& entries) {
  std::vector<NodeSession> sessions;
  for (const StoreEntry& entry : entries)
    if (const auto session =
            NodeSession::parse(std::string_view(entry.key).substr(kSessionPrefix.size())))
      sessions.push_back(*session);
  return sessions;
}

std::vector<OwnerLabel> labels_of(const std::vector<NodeSession>& sessions) {
  std::vector<OwnerLabel> labels;
  for (const NodeSession& session : sessions) labels.push_back(label_of(session));
  std::ranges::sort(labels);
  return labels;
}

}  // namespace goakt::cluster
