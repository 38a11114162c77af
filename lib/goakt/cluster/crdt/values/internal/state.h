#pragma once

#include "goakt/cluster/crdt/values/value.h"

#include <compare>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <variant>

// The four structures from which the seven types are made. Each merge() computes a least upper
// bound, and returns true if that differs from the object.
namespace goakt::crdt::internal {

// A map from the id of a writer (a replica that changes a CRDT) to a number that only increases, as
// in a version vector. Zeros are not stored.
class Tally {
 public:
  using Slots = std::map<std::string, std::uint64_t, std::less<>>;

  const Slots& slots() const noexcept { return slots_; }

  std::uint64_t of(std::string_view writer) const;
  bool raise(std::string_view writer, std::uint64_t number);
  bool merge(const Tally& other);
  std::size_t bytes() const;
  bool operator==(const Tally&) const = default;

 private:
  Slots slots_;
  std::size_t slot_bytes_ = 0;
};

// The state of a GrowOnlyCounter or a Counter: the sums of the increments and of the decrements
// that each writer has made.
struct Counts {
  Tally up;
  Tally down;

  bool merge(const Counts& other);
  std::size_t bytes() const;
  bool operator==(const Counts&) const = default;
};

// The state of a Flag, which stays on once it has been enabled.
struct Switch {
  bool is_on = false;

  bool merge(const Switch& other);
  std::size_t bytes() const;
  bool operator==(const Switch&) const = default;
};

// The state of a last-writer-wins register. The write with the latest time wins. If the times are
// equal, the greater writer id wins, and if the ids are equal too, the greater content wins.
struct LastWrite {
  struct Write {
    std::int64_t nanos = 0;
    std::string writer;
    Element content;

    auto operator<=>(const Write&) const = default;
  };

  std::optional<Write> write;

  bool merge(const LastWrite& other);
  std::size_t bytes() const;
  bool operator==(const LastWrite&) const = default;
};

// The state of a replicated set, map or multi-value register, with observed-remove semantics: a
// removal affects only the writes that the removing replica has seen.
//
// Each write is identified by a "dot", which is the id of its writer and a sequence number of that
// writer. The state has one entry for each element of the set or key of the map. An entry holds the
// dots of those writes to it that have not been replaced or removed. A version vector (the "clock")
// covers all dots that this replica has seen. If the clock covers a dot that no entry holds, that
// write has been removed.
//
// In a map, each dot carries the value that its write produced, and readers see the merge of these
// values. This differs from GoAkt, which keeps only one value per key. With one value, the result
// of a removal would depend on the order of merges. A multi-value register is stored as a map with
// a single entry, whose key is the empty Element and whose values are registers.
class Dotted {
 public:
  struct Dot {
    std::uint64_t number = 0;
    std::optional<Value> value;

    bool operator==(const Dot&) const = default;
  };

  // By writer. One dot is enough for each, because its later writes replace its earlier ones.
  using Dots = std::map<std::string, Dot, std::less<>>;
  using Entries = std::map<Element, Dots>;

  Dotted() = default;
  // The clock must cover all dots, and no entry may be empty.
  Dotted(Entries entries, Tally clock);

  const Entries& entries() const noexcept { return entries_; }

  const Tally& clock() const noexcept { return clock_; }

  // Replaces the dots of the key with a new one.
  void write(Element key, std::optional<Value> value, Writer& writer);
  // Removes the entry and returns its dots.
  Dots take(const Element& key);

  bool merge(const Dotted& other);
  // See Value::merge_delta().
  bool add_next_dots(const Dotted& delta);

  std::size_t bytes() const { return entry_bytes_ + clock_.bytes(); }

  bool operator==(const Dotted&) const = default;

 private:
  void measure();

  Entries entries_;
  Tally clock_;
  std::size_t entry_bytes_ = 0;
};

// Merges the values of the dots of a map's entry.
Value merged_value(const Dotted::Dots& dots);

struct State {
  Type type;
  std::variant<Counts, Switch, LastWrite, Dotted> content;

  static const State& of(const Value& value) noexcept { return value.state(); }

  template <class Content>
  static Value make(Type type, Content content) {
    Value value(type);
    value.own_state().content = std::move(content);
    return value;
  }

  bool operator==(const State&) const = default;
};

// Convert between an element and the value that stands for it in a multi-value register.
Value make_register(Element content);
const Element& register_content(const Value& value);

}  // namespace goakt::crdt::internal
