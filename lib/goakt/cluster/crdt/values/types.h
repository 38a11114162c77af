#pragma once

#include "goakt/base/export.h"
#include "goakt/cluster/crdt/values/element.h"
#include "goakt/cluster/crdt/values/value.h"

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

// The seven types of replicated data. Each is a plain value that is cheap to copy. Copies that
// were changed independently become equal when they are merged, in any order and any number of
// times.
//
// Elements and keys have one of the types that Element::of() accepts. Those of other types, which
// another node may have written, are kept and counted by size(), but are not returned.
namespace goakt::crdt {

// The base class of the seven replicated data types.
class GOAKT_API AnyType {
 public:
  // Returns the state without the types of its elements.
  const Value& untyped() const noexcept { return value_; }

  // Calls `change` with `value` as a T, without copying it, and returns the result. The writes are
  // attributed to `writer`. Those made before an exception remain.
  template <class T, class Change>
  static auto modify(Value& value, Writer& writer, Change&& change) {
    T typed(std::move(value));
    const Loan loan(typed, value, writer);
    return std::forward<Change>(change)(typed);
  }

 protected:
  // Asserts that the value has that type.
  AnyType(Value value, Type type);

  // The copy writes under an id of its own.
  AnyType(const AnyType& other) : value_(other.value_) {}

  // During modify(), this merges instead, because a replica must not forget what it has seen.
  AnyType& operator=(const AnyType& other);
  ~AnyType() = default;

  // Returns the writer of modify(), or else one with a random id that belongs to this object.
  Writer& writer() { return lent_ != nullptr ? *lent_ : own_writer(); }

  // Returns the elements that are a T.
  template <class T>
  std::vector<T> elements_as() const {
    std::vector<T> all;
    for (const Element& element : value_.elements())
      if (auto one = element.as<T>()) all.push_back(*std::move(one));
    return all;
  }

  // The state.
  Value value_;

 private:
  // A scope guard that lets an update change replicated data without copying it. During the update,
  // a typed object such as a Counter borrows the stored, untyped Value. The Loan gives that object
  // the Writer, which identifies the updating replica, and moves the Value back when the update
  // ends.
  class Loan {
   public:
    Loan(AnyType& borrower, Value& home, Writer& writer) : borrower_(borrower), home_(home) {
      borrower.lent_ = &writer;
    }

    Loan(const Loan&) = delete;
    Loan& operator=(const Loan&) = delete;

    ~Loan() { home_ = std::move(borrower_.value_); }

   private:
    AnyType& borrower_;
    Value& home_;
  };

  Writer& own_writer();

  Writer* lent_ = nullptr;
  std::string own_id_;
  Writer own_;
};

// The CRTP base of the replicated data types. It associates the derived class `Self` with the
// enumerator of Type that identifies that data type in GoAkt's protocol.
template <class Self, Type type>
class Typed : public AnyType {
 public:
  // The type in GoAkt's protocol.
  static constexpr Type kType = type;
  // How many maps are nested in this type.
  static constexpr int kDepth = 0;

  // Creates an empty value.
  Typed() : AnyType(Value(type), type) {}

  // Wraps a value, which must have the type kType.
  explicit Typed(Value value) : AnyType(std::move(value), type) {}

  // Adds the changes that `other` has seen.
  void merge(const Self& other) {
    if (value_.merge(other.untyped())) writer().has_changed = true;
  }

  // Values are equal if they have seen the same changes.
  friend bool operator==(const Self& a, const Self& b) { return a.untyped() == b.untyped(); }
};

// A counter that can only increase. GoAkt calls it GCounter.
class GrowOnlyCounter : public Typed<GrowOnlyCounter, Type::grow_only_counter> {
 public:
  using Typed::Typed;

  // Adds to the counter.
  void increment(std::uint64_t amount = 1) { value_.increment(amount, writer()); }

  // Returns the sum of all increments, or the largest number if it is greater.
  std::uint64_t value() const { return value_.total(); }
};

// A counter that can increase and decrease. GoAkt calls it PNCounter.
class Counter : public Typed<Counter, Type::counter> {
 public:
  using Typed::Typed;

  // Adds to the counter.
  void increment(std::uint64_t amount = 1) { value_.increment(amount, writer()); }

  // Subtracts from the counter.
  void decrement(std::uint64_t amount = 1) { value_.decrement(amount, writer()); }

  // Returns the increments minus the decrements, limited to the range of the result.
  std::int64_t value() const { return value_.balance(); }
};

// A boolean that starts as false, and stays true once it is enabled.
class Flag : public Typed<Flag, Type::flag> {
 public:
  using Typed::Typed;

  // Sets the flag.
  void enable() { value_.enable(writer()); }

  // Returns true if the flag is set.
  bool value() const { return value_.is_enabled(); }
};

// A replicated register, which holds a single value. Of concurrent writes, the one with the later
// wall-clock time wins. GoAkt calls it LWWRegister.
template <class T>
class Register : public Typed<Register<T>, Type::register_> {
 public:
  using Typed<Register, Type::register_>::Typed;

  // Replaces the value, even if that was written by a node whose clock is ahead.
  void set(const T& value) { this->value_.assign(Element::of(value), this->writer()); }

  // Returns nullopt if the register has never been set.
  std::optional<T> value() const {
    const std::vector<Element> content = this->value_.elements();
    return content.empty() ? std::nullopt : content.front().as<T>();
  }
};

// A replicated register that keeps the values of all concurrent writes, until a later write
// replaces them. GoAkt calls it MVRegister.
template <class T>
class MultiRegister : public Typed<MultiRegister<T>, Type::multi_register> {
 public:
  using Typed<MultiRegister, Type::multi_register>::Typed;

  // Replaces all of values().
  void set(const T& value) { this->value_.assign(Element::of(value), this->writer()); }

  // Returns one value for each concurrent write.
  std::vector<T> values() const { return this->template elements_as<T>(); }
};

// A set in which an addition wins over a concurrent removal. GoAkt calls it ORSet.
template <class T>
class Set : public Typed<Set<T>, Type::set> {
 public:
  using Typed<Set, Type::set>::Typed;

  // Adds the element. This is a change even if it is present, since it outlasts concurrent
  // removals.
  void add(const T& element) { this->value_.add(Element::of(element), this->writer()); }

  // Removes the element, if it is present.
  void remove(const T& element) { this->value_.remove(Element::of(element), this->writer()); }

  // Returns true if the element is present.
  bool contains(const T& element) const { return this->value_.contains(Element::of(element)); }

  // Returns the elements, in an unspecified order that is the same on all nodes.
  std::vector<T> elements() const { return this->template elements_as<T>(); }

  // Returns the number of elements.
  std::size_t size() const { return this->value_.size(); }

  // Returns true if there are no elements.
  bool empty() const { return size() == 0; }
};

// A replicated map whose values are themselves replicated data types, such as Counter or Set.
// Concurrent updates of a key are merged. If one node updates a key while another one removes it,
// the key stays, with the whole value that the updating node had. GoAkt calls it ORMap.
//
//   scores.update("ada", [](Counter& score) { score.increment(3); });
template <class K, class V>
class Map : public Typed<Map<K, V>, Type::map> {
 public:
  using Typed<Map, Type::map>::Typed;

  // How many maps are nested in this type.
  static constexpr int kDepth = V::kDepth + 1;
  static_assert(kDepth <= Value::kMaxDepth,
                "maps are nested too deeply: other nodes would refuse the value");

  // Calls `change` with the value of the key, which is added if it is missing.
  template <class Change>
  void update(const K& key, Change&& change) {
    Writer& author = this->writer();
    this->value_.update(Element::of(key), V::kType, author,
                        [&](Value& value) { AnyType::modify<V>(value, author, change); });
  }

  // Removes the key and its value, if it is present.
  void remove(const K& key) { this->value_.remove(Element::of(key), this->writer()); }

  // Returns nullopt if the key is missing or its value is not a V.
  std::optional<V> get(const K& key) const {
    std::optional<Value> found = this->value_.find(Element::of(key));
    if (!found || found->type() != V::kType) return std::nullopt;
    return V(*std::move(found));
  }

  // Returns true if the key is present.
  bool contains(const K& key) const { return this->value_.contains(Element::of(key)); }

  // Returns the keys, in an unspecified order that is the same on all nodes.
  std::vector<K> keys() const { return this->template elements_as<K>(); }

  // Returns the number of keys.
  std::size_t size() const { return this->value_.size(); }

  // Returns true if there are no keys.
  bool empty() const { return size() == 0; }
};

}  // namespace goakt::crdt
