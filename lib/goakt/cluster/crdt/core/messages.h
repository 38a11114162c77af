#pragma once

#include "goakt/base/result.h"
#include "goakt/cluster/crdt/core/store.h"

#include <cstdint>
#include <internal/crdt.pb.h>
#include <string>

// Between the content of a store and the parts of GoAkt's messages.
namespace goakt::crdt::core {

void write_key(const std::string& id, Type type, internalpb::CRDTKey& out);
void write_tombstone(const std::string& id, const Tombstone& tombstone, const std::string& sender,
                     internalpb::CRDTTombstone& out);

// `Part` is a message with the fields `key` and `data`.
template <class Part>
void write_value(const std::string& id, const Value& value, Part& out) {
  write_key(id, value.type(), *out.mutable_key());
  value.encode(*out.mutable_data());
}

void write_lifetime(const Lifetime& lifetime, internalpb::CRDTKey& out);

// As write_value(), with the lifetime. The content must have a value.
template <class Part>
void write_content(const std::string& id, const Content& content, Part& out) {
  write_value(id, *content.value, out);
  write_lifetime(content.lifetime, *out.mutable_key());
}

// Adds the last deletion of a key to the state.
void write_deletion(const std::string& id, WallTime deleted_at, internalpb::CRDTFullState& out);

// Returns the time from `unix_nanos` until now, between zero and the lifetime of tombstones.
Duration time_since(const Store& store, std::int64_t unix_nanos);

Result<Value> read_value(const Store& store, const internalpb::CRDTKey& key,
                         const internalpb::CRDTData& data);

// These return true if the store has changed. After an error, it has not.
Result<bool> apply_value(Store& store, const internalpb::CRDTKey& key,
                         const internalpb::CRDTData& data, bool is_go_delta = false);
// `age` applies if the tombstone states none, as those of GoAkt do not.
Result<bool> apply_tombstone(Store& store, const internalpb::CRDTTombstone& tombstone,
                             Duration age = {});
Result<bool> apply_response(Store& store, const internalpb::CRDTReadResponse& response);

// These apply all valid parts, and return the first error.
Status apply_tombstones(Store& store,
                        const google::protobuf::RepeatedPtrField<internalpb::CRDTTombstone>& all);
Status apply_state(Store& store, const internalpb::CRDTFullState& state);

// Keeps the first error in `first`. Returns true if `result` is true.
bool note(Result<bool> result, Status& first);

}  // namespace goakt::crdt::core
