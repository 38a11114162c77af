#pragma once

#include "goakt/base/clock.h"
#include "goakt/base/export.h"
#include "goakt/base/result.h"
#include "goakt/cluster/crdt/values/element.h"

#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <string_view>
#include <utility>
#include <vector>

namespace internalpb {
class CRDTData;
}

namespace goakt::crdt {

namespace internal {
struct State;
}

// The types of replicated data. The numbers are those of GoAkt's protocol.
enum class Type : std::uint8_t {
  grow_only_counter = 1,
  counter,
  register_,
  set,
  map,
  flag,
  multi_register,
};

// Returns the name of the enumerator, and "register" for Type::register_.
GOAKT_API std::string_view to_string(Type type);

// Identifies the replica that makes an update of a CRDT, and the time of that update.
struct Writer {
  // Identifies the copy that is changed. No other copy of the value may be changed under this id,
  // not even after a restart.
  std::string_view id;
  // The time of the update, by which a register orders writes.
  WallTime now{};
  // Becomes true when the update changes the value.
  bool has_changed = false;
  // The highest number that the update has given to a write.
  std::uint64_t sequence = 0;
  // How many more bytes of elements the update may write.
  std::size_t room = SIZE_MAX;
  // The bytes of the elements that were left out, because they exceeded the room.
  std::size_t refused = 0;
};

// The state of a conflict-free replicated data type (CRDT), without the C++ types of its elements.
// Applications use the classes of types.h instead.
//
// Copies share their state until one of them changes, so copying takes constant time. Different
// copies may be used on different threads. This one class has the operations of all CRDT types.
// Calling an operation that does not apply to the value's type(), such as increment() on a set, is
// an assertion failure.
class GOAKT_API Value {
 public:
  // How deeply maps may be nested in a value that is decoded.
  static constexpr int kMaxDepth = 8;
  // The default limit of decode().
  static constexpr std::size_t kMaxBytes = std::size_t{64} << 20;

  // Creates the empty value of a type.
  explicit Value(Type type);
  // Shares the state of `other`.
  Value(const Value& other) noexcept;

  // Afterwards, `other` can only be assigned to or destroyed.
  Value(Value&& other) noexcept : shared_(std::exchange(other.shared_, nullptr)) {}

  // Replaces the state.
  Value& operator=(Value other) noexcept {
    std::swap(shared_, other.shared_);
    return *this;
  }

  ~Value();

  // Returns the type, which never changes.
  Type type() const noexcept;

  // Adds what `other`, a value of the same type, knows. Returns true if this value has changed.
  // Merging is commutative, associative and idempotent.
  bool merge(const Value& other);
  // Like merge(), for a delta that GoAkt has published. Its delta of a set lists only the new
  // elements but has the clock of the whole set, so merge() would remove all others. This function
  // takes only the additions that directly follow the known ones. To learn of the rest and of
  // removals, merge the sender's whole set.
  bool merge_delta(const Value& delta);

  // Compares the whole state, including the history of writes.
  bool operator==(const Value& other) const;
  // Returns a hash of the whole state that is the same on all nodes, and never 0. Takes linear time
  // after a change, and constant time otherwise.
  std::uint64_t hash() const;
  // Returns an upper bound of the encoded size. Takes constant time.
  std::size_t bytes() const;

  // Writes the value to an empty message.
  void encode(internalpb::CRDTData& out) const;
  // Error: invalid_message if the data is malformed, or if bytes() would exceed the limit.
  [[nodiscard]] static Result<Value> decode(const internalpb::CRDTData& data,
                                            std::size_t max_bytes = kMaxBytes);
  // Returns the content for operators: a number, a boolean, an element or null, an array of
  // elements, or for a map an array of objects with "key", "type" and "value".
  Json to_json(const PrintMessage& print = {}) const;

  // Counters: adds to the increments or the decrements. Sums saturate instead of overflowing.
  void increment(std::uint64_t amount, Writer& writer);
  // See increment().
  void decrement(std::uint64_t amount, Writer& writer);
  // Returns the value of a grow-only counter.
  std::uint64_t total() const;
  // Returns the value of a counter.
  std::int64_t balance() const;

  // Flags: sets the flag.
  void enable(Writer& writer);
  // Returns true if any writer has set the flag.
  bool is_enabled() const;

  // Registers of both types: replaces all that this copy holds.
  void assign(Element element, Writer& writer);
  // Sets: adds the element.
  void add(Element element, Writer& writer);
  // Sets and maps: removes the element or the key.
  void remove(const Element& element, Writer& writer);
  // Sets and maps: returns true if the element or the key is present.
  bool contains(const Element& element) const;
  // Returns the members of a set, the keys of a map or the contents of a register, in the same
  // order on all nodes.
  std::vector<Element> elements() const;
  // Returns the number of elements(), and 1 for counters and flags.
  std::size_t size() const;

  // Maps: calls `change` with the value of the key, or with an empty one if it has no value of
  // that type.
  void update(Element key, Type type, Writer& writer, const std::function<void(Value&)>& change);
  // Maps: returns the value of the key.
  std::optional<Value> find(const Element& key) const;

 private:
  friend struct internal::State;
  struct Shared;

  explicit Value(Shared* shared) noexcept : shared_(shared) {}

  const internal::State& state() const noexcept;
  internal::State& own_state();

  Shared* shared_;
};

}  // namespace goakt::crdt
