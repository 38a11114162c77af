#include "goakt/node/type_check.h"

#include "goakt/cluster/members/member_status.h"
#include "goakt/durable/activities/activity.h"
#include "goakt/durable/activities/activity_factory.h"
#include "goakt/durable/catalog/recorded_types.h"
#include "goakt/durable/projections/projection.h"
#include "goakt/durable/storage/durable_work.h"
#include "goakt/durable/storage/engine.h"
#include "goakt/durable/storage/message_body.h"

#include <algorithm>
#include <iterator>
#include <map>
#include <set>

namespace goakt::node {

namespace {

// In TypeCatalog::handlers, a kind of activity counts as a type of message with this prefix.
constexpr const char* kActivityLabel = "activity ";

// Any message that a durable grain handles can be stored as a durable message or a reminder, and
// any of its replies under an idempotency key.
std::vector<const MessageType*> storable_types(const Kinds& kinds) {
  std::vector<const MessageType*> types = internal::recorded_types();
  for (const auto& activity : kinds.activities()) types.push_back(activity->request);
  for (const Kind* const kind : kinds.all()) {
    if (!kind->durable) continue;
    types.push_back(kind->durable->state);
    for (const Behaviour::Entry& handler : kind->grain->make().behaviour->entries)
      types.insert(types.end(), {handler.type, handler.reply});
    if (const auto* const events = kind->durable->followed_types)
      for (const internal::FollowedType& event : *events) types.push_back(event.type);
  }
  return types;
}

std::set<std::string> handled_by(const Kind& kind, const Kinds& kinds) {
  std::set<std::string> handled;
  for (const MessageType* const type : kind.accepts)
    if (type->codec != nullptr) handled.insert(type->name);
  for (const auto& activity : kinds.activities()) handled.insert(kActivityLabel + activity->kind);
  if (const auto* const events = kind.durable->followed_types)
    for (const internal::FollowedType& event : *events)
      handled.insert(internal::name_of_event_type(event.type->name));
  return handled;
}

// Updates the entry of a kind in TypeCatalog::handlers, and returns the types that it has lost.
// What only a newer version handles is not lost: old nodes must be able to restart during an
// update. Where the versions do not decide, `is_superseded` tells whether this node is an old one.
std::set<std::string> replace_handlers(std::map<std::string, std::string>& versions,
                                       const std::set<std::string>& handled,
                                       const std::string& own_version, bool is_superseded) {
  std::set<std::string> removed;
  std::erase_if(versions, [&](const auto& entry) {
    const auto& [type, version] = entry;
    const std::strong_ordering order = own_version.empty() || version.empty()
                                           ? std::strong_ordering::equal
                                           : cluster::compare_versions(version, own_version);
    if (order == 0 ? is_superseded : order > 0) return false;
    if (!handled.contains(type)) removed.insert(type);
    return true;
  });
  for (const std::string& type : handled) versions.try_emplace(type, own_version);
  return removed;
}

std::string type_of_waiting(const storage::MessageRow& row) {
  const Result<storage::MessageBody> body = storage::decode_message_body(row.message.body);
  if (!body) return {};
  if (StoredActivity activity; storage::is_unfinished_activity(body->message) &&
                               activity.ParseFromString(body->message.bytes))
    return kActivityLabel + activity.kind();
  return body->message.type;
}

// Reads all messages of the kind, in pages, which is needed only once after a handler was removed.
Result<std::vector<storage::BreakingChange>> find_stranded(storage::Connection& database,
                                                           const std::string& kind,
                                                           std::set<std::string> types) {
  std::vector<storage::BreakingChange> stranded;
  const std::string prefix = kind + "/";
  storage::MessageQuery query{.after_id = prefix, .limit = 1'000};
  while (!types.empty()) {
    GOAKT_TRY(const auto rows, database.list_messages(query));
    if (rows.empty()) break;
    for (const storage::MessageRow& row : rows) {
      if (!row.id.starts_with(prefix)) return stranded;
      if (const std::string type = type_of_waiting(row);
          !row.is_dead_letter && types.erase(type) != 0)
        stranded.push_back({storage::removal_declaration(kind, type),
                            "strands a message that waits for " + row.id});
    }
    query.after_id = rows.back().id;
    query.after_number = rows.back().message.number;
  }
  return stranded;
}

Error refusal_of(const std::vector<storage::BreakingChange>& changes) {
  std::string message = "the application does not fit the stored data:";
  for (const auto& [declaration, reason] : changes)
    message += " \"" + declaration + "\" " + reason + ";";
  message.pop_back();
  return Error(ErrorCode::state_unreadable, std::move(message))
      .with_hint(
          "undo the change, or migrate as in the guide \"Changing a schema\"; if it is harmless, "
          "declare it "
          "with plugin.accept_change(\"" +
          changes.front().declaration + "\")");
}

}  // namespace

std::vector<const google::protobuf::Descriptor*> storable_descriptors(const Kinds& kinds) {
  std::vector<const google::protobuf::Descriptor*> descriptors;
  for (const MessageType* const type : storable_types(kinds))
    if (const auto* const descriptor = protobuf_descriptor_of(type))
      descriptors.push_back(descriptor);
  return descriptors;
}

Status TypeCheck::check(storage::Connection& database) const {
  GOAKT_TRY(const std::string stored, database.read_catalog());
  GOAKT_TRY(auto catalog, storage::TypeCatalog::parse(stored));
  GOAKT_CHECK(updated(std::move(catalog), database));
  return {};
}

Status TypeCheck::admit(storage::Connection& database) {
  if (is_admitted_) return {};
  if (std::string refusal = refusal_.get(); !refusal.empty())
    return fail(ErrorCode::state_unavailable, std::move(refusal));
  if (const Status stored = store_catalog(database); !stored) {
    if (stored.error().is(ErrorCode::state_unreadable)) refusal_.set(stored.error().message());
    // The request that waits for this one has not been sent, so its outcome is known.
    return fail(ErrorCode::state_unavailable, stored.error().message());
  }
  is_admitted_ = true;
  return {};
}

// The request that waits for this one reports a failure of the database.
void TypeCheck::read_generation(storage::Connection& database) {
  if (generation_ != 0) return;
  const Result<std::string> stored = database.read_catalog();
  if (!stored) return;
  if (Result<storage::TypeCatalog> catalog = storage::TypeCatalog::parse(*stored))
    generation_ = catalog->add_build(interface_.build.digest, interface_.features);
}

// A replacement fails only if another connection has been admitted, so the loop ends.
Status TypeCheck::store_catalog(storage::Connection& database) {
  for (;;) {
    GOAKT_TRY(const std::string stored, database.read_catalog());
    GOAKT_TRY(const auto before, storage::TypeCatalog::parse(stored));
    GOAKT_TRY(auto after, updated(before, database));
    if (after != before) {
      GOAKT_TRY(const bool is_replaced, database.replace_catalog(stored, after.json()));
      if (!is_replaced) continue;
    }
    generation_ = after.add_build(interface_.build.digest, interface_.features);
    return {};
  }
}

Result<storage::TypeCatalog> TypeCheck::updated(storage::TypeCatalog catalog,
                                                storage::Connection& database) const {
  const auto is_accepted = [&](const std::string& declaration) {
    return std::ranges::count(kinds_.accepted_changes, declaration) != 0;
  };
  catalog.add_build(interface_.build.digest, interface_.features);
  const bool is_superseded = catalog.is_superseded(interface_.build.digest);
  std::vector<storage::BreakingChange> changes = catalog.add(storable_descriptors(kinds_));
  std::erase_if(changes, [&](const auto& change) { return is_accepted(change.declaration); });
  for (const Kind* const kind : kinds_.all()) {
    if (!kind->durable) continue;
    const std::string name(kind->durable->name);
    const bool takes_any_message = kind->accepts.empty() || kind->durable->upgrades_messages;
    auto& versions = catalog.handlers[name];
    std::erase_if(versions, [&](const auto& entry) {
      return is_accepted(storage::removal_declaration(name, entry.first));
    });
    auto removed = replace_handlers(versions, handled_by(*kind, kinds_), version_, is_superseded);
    std::erase_if(removed, [&](const std::string& type) {
      return takes_any_message && !type.starts_with(kActivityLabel);
    });
    GOAKT_TRY(const auto stranded, find_stranded(database, name, std::move(removed)));
    std::ranges::copy(stranded, std::back_inserter(changes));
  }
  if (!changes.empty()) return unexpected(refusal_of(changes));
  return catalog;
}

}  // namespace goakt::node
