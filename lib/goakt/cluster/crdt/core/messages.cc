#include "goakt/cluster/crdt/core/messages.h"

#include <algorithm>
#include <fmt/format.h>
#include <utility>

namespace goakt::crdt::core {

namespace {

Result<Type> read_type(const internalpb::CRDTKey& key) {
  GOAKT_CHECK(check_key(key.id()));
  const int type = key.data_type();
  if (type > 0 && internalpb::CRDTDataType_IsValid(type)) return static_cast<Type>(type);
  return fail(ErrorCode::invalid_message,
              fmt::format("the replicated key \"{}\" has the unknown type {}", key.id(), type));
}

Lifetime read_lifetime(const internalpb::CRDTKey& key) {
  Lifetime lifetime;
  if (key.has_created_at_nanos()) lifetime.created_at = WallTime(Duration(key.created_at_nanos()));
  if (key.has_deleted_at_nanos()) lifetime.deleted_at = WallTime(Duration(key.deleted_at_nanos()));
  return lifetime;
}

Result<bool> apply_deletion(Store& store, const internalpb::CRDTKey& key) {
  GOAKT_CHECK(check_key(key.id()));
  const std::optional<WallTime> deleted_at = read_lifetime(key).deleted_at;
  return deleted_at && store.open(key.id())->apply_deletion(*deleted_at);
}

}  // namespace

void write_key(const std::string& id, Type type, internalpb::CRDTKey& out) {
  out.set_id(id);
  out.set_data_type(static_cast<internalpb::CRDTDataType>(type));
}

void write_tombstone(const std::string& id, const Tombstone& tombstone, const std::string& sender,
                     internalpb::CRDTTombstone& out) {
  write_key(id, tombstone.type, *out.mutable_key());
  out.set_deleted_at_nanos(tombstone.deleted_at.time_since_epoch().count());
  // GoAkt ignores a tombstone that names the receiver, who may have restarted since.
  out.set_deleted_by_node(sender);
  out.set_age_nanos(tombstone.age.count());
}

void write_lifetime(const Lifetime& lifetime, internalpb::CRDTKey& out) {
  if (lifetime.created_at)
    out.set_created_at_nanos(lifetime.created_at->time_since_epoch().count());
  if (lifetime.deleted_at)
    out.set_deleted_at_nanos(lifetime.deleted_at->time_since_epoch().count());
}

void write_deletion(const std::string& id, WallTime deleted_at, internalpb::CRDTFullState& out) {
  internalpb::CRDTKey& key = *out.add_deletions();
  key.set_id(id);
  write_lifetime({.deleted_at = deleted_at}, key);
}

Duration time_since(const Store& store, std::int64_t unix_nanos) {
  const WallTime now = store.clock().wall();
  return now - std::clamp(WallTime(Duration(unix_nanos)), now - store.options().tombstone_ttl, now);
}

Result<Value> read_value(const Store& store, const internalpb::CRDTKey& key,
                         const internalpb::CRDTData& data) {
  GOAKT_TRY(const Type type, read_type(key));
  GOAKT_TRY(Value value, Value::decode(data, store.options().max_merged_size()));
  if (value.type() == type) return value;
  return fail(
      ErrorCode::invalid_message,
      fmt::format("the replicated key \"{}\" has the type {}, but its value has the type {}",
                  key.id(), to_string(type), to_string(value.type())));
}

Result<bool> apply_value(Store& store, const internalpb::CRDTKey& key,
                         const internalpb::CRDTData& data, bool is_go_delta) {
  GOAKT_TRY(const Value value, read_value(store, key, data));
  return store.open(key.id())->merge(value, is_go_delta, read_lifetime(key));
}

Result<bool> apply_tombstone(Store& store, const internalpb::CRDTTombstone& tombstone,
                             Duration age) {
  GOAKT_TRY(const Type type, read_type(tombstone.key()));
  if (tombstone.has_age_nanos()) age = std::max(Duration(tombstone.age_nanos()), Duration::zero());
  const WallTime deleted_at{Duration(tombstone.deleted_at_nanos())};
  return store.open(tombstone.key().id())->apply_tombstone({type, deleted_at, age});
}

Result<bool> apply_response(Store& store, const internalpb::CRDTReadResponse& response) {
  if (response.has_tombstone()) return apply_tombstone(store, response.tombstone());
  if (response.has_data()) return apply_value(store, response.key(), response.data());
  return false;
}

Status apply_tombstones(Store& store,
                        const google::protobuf::RepeatedPtrField<internalpb::CRDTTombstone>& all) {
  Status status;
  for (const auto& one : all)
    note(apply_tombstone(store, one, time_since(store, one.deleted_at_nanos())), status);
  return status;
}

Status apply_state(Store& store, const internalpb::CRDTFullState& state) {
  Status status = apply_tombstones(store, state.tombstones());
  for (const auto& key : state.deletions()) note(apply_deletion(store, key), status);
  for (const auto& entry : state.entries())
    note(apply_value(store, entry.key(), entry.data()), status);
  return status;
}

bool note(Result<bool> result, Status& first) {
  if (result) return *result;
  if (first) first = unexpected(std::move(result).error());
  return false;
}

}  // namespace goakt::crdt::core
