#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace goakt::records {

// What becomes of a change while the cluster's database cannot be reached.
enum class InOutage : std::uint8_t {
  refused,
  // It takes effect through the actor registry, and reaches the database later.
  accepted,
};

// Declares one kind of records, such as pins. Define it once, as a constant beside its type.
template <class Value>
struct Kind {
  // It is stored, so it never changes. It has no slash.
  std::string_view name;
  // These two convert to and from a serialized protobuf message. A record that cannot be decoded
  // counts as missing.
  std::string (*encode)(const Value&);
  std::optional<Value> (*decode)(const std::string&);
  InOutage in_outage = InOutage::refused;
  // Combines values that were written without knowledge of each other, as on the two sides of a
  // partition. Without it, one value wins, and the others become its rivals.
  Value (*merge)(const Value&, const Value&) = nullptr;
};

// Each change of a record gives it a higher one, also after a removal. 0 means that there is none.
using Revision = std::uint64_t;

template <class Value>
struct Record {
  std::string key;
  Value value;
  Revision revision = 0;
  // The concurrent values that have lost. The next change of the record drops them.
  std::vector<Value> rivals = {};
};

}  // namespace goakt::records
