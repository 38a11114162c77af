#include "goakt/cluster/crdt/values/value.h"

#include "goakt/actor/message/deterministic_bytes.h"
#include "goakt/base/assert.h"
#include "goakt/base/formats/json.h"
#include "goakt/base/hash.h"
#include "goakt/cluster/crdt/values/internal/state.h"

#include <algorithm>
#include <atomic>
#include <internal/crdt.pb.h>
#include <limits>

namespace goakt::crdt {

using internal::Counts;
using internal::Dotted;
using internal::LastWrite;
using internal::State;
using internal::Switch;
using internal::Tally;

namespace {

// Holds the sum of all slots of a counter.
__extension__ using WideSum = __int128;

WideSum sum_of(const Tally& tally) {
  WideSum sum = 0;
  for (const auto& [writer, count] : tally.slots()) sum += count;
  return sum;
}

template <class Number>
Number saturated(WideSum sum) {
  using Limits = std::numeric_limits<Number>;
  return static_cast<Number>(std::clamp<WideSum>(sum, Limits::min(), Limits::max()));
}

void add_to_slot(Tally& tally, std::uint64_t amount, Writer& writer) {
  const auto count = saturated<std::uint64_t>(WideSum{tally.of(writer.id)} + amount);
  writer.has_changed |= tally.raise(writer.id, count);
}

// Takes room for the element, or returns false.
bool fits(const Element& element, Writer& writer) {
  const std::size_t bytes = element.frame().size();
  const bool has_room = bytes <= writer.room;
  if (has_room)
    writer.room -= bytes;
  else
    writer.refused += bytes;
  return has_room;
}

State empty_state(Type type) {
  if (type == Type::grow_only_counter || type == Type::counter) return {type, Counts{}};
  if (type == Type::flag) return {type, Switch{}};
  if (type == Type::register_) return {type, LastWrite{}};
  return {type, Dotted{}};
}

template <class Content, class AnyState>
auto& content_of(AnyState& state) {
  auto* const content = std::get_if<Content>(&state.content);
  GOAKT_ASSERT(content != nullptr);
  return *content;
}

}  // namespace

std::string_view to_string(Type type) {
  constexpr std::string_view kNames[] = {
      "grow_only_counter", "counter", "register", "set", "map", "flag", "multi_register"};
  return kNames[static_cast<std::size_t>(type) - 1];
}

// std::shared_ptr cannot tell its last owner that the other threads have finished reading.
struct Value::Shared {
  explicit Shared(State initial) : state(std::move(initial)) {}

  State state;
  std::atomic<std::size_t> owners{1};
  std::atomic<std::uint64_t> hash{0};  // 0 until it is computed
};

Value::Value(Type type) : shared_(new Shared(empty_state(type))) {}

Value::Value(const Value& other) noexcept : shared_(other.shared_) {
  shared_->owners.fetch_add(1, std::memory_order_relaxed);
}

Value::~Value() {
  if (shared_ != nullptr && shared_->owners.fetch_sub(1, std::memory_order_acq_rel) == 1)
    delete shared_;
}

const State& Value::state() const noexcept {
  return shared_->state;
}

State& Value::own_state() {
  if (shared_->owners.load(std::memory_order_acquire) != 1)
    *this = Value(new Shared(shared_->state));
  shared_->hash.store(0, std::memory_order_relaxed);
  return shared_->state;
}

Type Value::type() const noexcept {
  return state().type;
}

bool Value::merge(const Value& other) {
  GOAKT_ASSERT(type() == other.type());
  if (*this == other) return false;  // the usual case, which then keeps sharing and the hash
  return std::visit(
      [&]<class Content>(Content& mine) { return mine.merge(content_of<Content>(other.state())); },
      own_state().content);
}

bool Value::merge_delta(const Value& delta) {
  GOAKT_ASSERT(type() == delta.type());
  if (type() != Type::set) return merge(delta);
  return content_of<Dotted>(own_state()).add_next_dots(content_of<Dotted>(delta.state()));
}

bool Value::operator==(const Value& other) const {
  return shared_ == other.shared_ || state() == other.state();
}

std::uint64_t Value::hash() const {
  std::uint64_t hash = shared_->hash.load(std::memory_order_relaxed);
  if (hash != 0) return hash;
  internalpb::CRDTData data;
  encode(data);
  hash = std::max<std::uint64_t>(stable_hash(goakt::internal::deterministic_bytes(data)), 1);
  shared_->hash.store(hash, std::memory_order_relaxed);
  return hash;
}

std::size_t Value::bytes() const {
  return std::visit([](const auto& content) { return content.bytes(); }, state().content);
}

void Value::increment(std::uint64_t amount, Writer& writer) {
  add_to_slot(content_of<Counts>(own_state()).up, amount, writer);
}

void Value::decrement(std::uint64_t amount, Writer& writer) {
  GOAKT_ASSERT(type() == Type::counter);
  add_to_slot(content_of<Counts>(own_state()).down, amount, writer);
}

std::uint64_t Value::total() const {
  return saturated<std::uint64_t>(sum_of(content_of<Counts>(state()).up));
}

std::int64_t Value::balance() const {
  const Counts& counts = content_of<Counts>(state());
  return saturated<std::int64_t>(sum_of(counts.up) - sum_of(counts.down));
}

void Value::enable(Writer& writer) {
  writer.has_changed |= content_of<Switch>(own_state()).merge(Switch{true});
}

bool Value::is_enabled() const {
  return content_of<Switch>(state()).is_on;
}

void Value::assign(Element element, Writer& writer) {
  if (!fits(element, writer)) return;
  if (type() == Type::multi_register) {
    Value content = internal::make_register(std::move(element));
    return content_of<Dotted>(own_state()).write({}, std::move(content), writer);
  }
  LastWrite& last = content_of<LastWrite>(own_state());
  // A write follows the one that it replaces, whatever the clocks say.
  WideSum nanos = writer.now.time_since_epoch().count();
  if (last.write) nanos = std::max(nanos, WideSum{last.write->nanos} + 1);
  writer.has_changed |= last.merge(LastWrite{LastWrite::Write{
      saturated<std::int64_t>(nanos), std::string(writer.id), std::move(element)}});
}

void Value::add(Element element, Writer& writer) {
  GOAKT_ASSERT(type() == Type::set);
  if (!fits(element, writer)) return;
  content_of<Dotted>(own_state()).write(std::move(element), std::nullopt, writer);
}

void Value::remove(const Element& element, Writer& writer) {
  if (!contains(element)) return;
  content_of<Dotted>(own_state()).take(element);
  writer.has_changed = true;
}

bool Value::contains(const Element& element) const {
  return content_of<Dotted>(state()).entries().contains(element);
}

std::vector<Element> Value::elements() const {
  std::vector<Element> all;
  if (type() == Type::register_) {
    if (const auto& write = content_of<LastWrite>(state()).write) all.push_back(write->content);
    return all;
  }
  for (const auto& [key, dots] : content_of<Dotted>(state()).entries()) {
    if (type() != Type::multi_register)
      all.push_back(key);
    else
      for (const auto& [writer, dot] : dots) all.push_back(internal::register_content(*dot.value));
  }
  return all;
}

std::size_t Value::size() const {
  if (type() == Type::set || type() == Type::map)
    return content_of<Dotted>(state()).entries().size();
  return type() == Type::register_ || type() == Type::multi_register ? elements().size() : 1;
}

void Value::update(Element key, Type type, Writer& writer,
                   const std::function<void(Value&)>& change) {
  if (!fits(key, writer)) return;
  // A value that is created anew after a removal must not reuse the dots of the removed one, which
  // another copy may still hold. So nested writes take their numbers from the map's sequence.
  writer.sequence = std::max(writer.sequence, content_of<Dotted>(state()).clock().of(writer.id));
  std::optional<Value> value = find(key);
  if (!value || value->type() != type) value.emplace(type);
  content_of<Dotted>(own_state()).take(key);  // so that the value is not shared and copied

  const auto put_back = [&] {
    content_of<Dotted>(own_state()).write(std::move(key), std::move(value), writer);
  };
  try {
    change(*value);
  } catch (...) {
    put_back();
    throw;
  }
  put_back();
}

std::optional<Value> Value::find(const Element& key) const {
  GOAKT_ASSERT(type() == Type::map);
  const Dotted::Entries& entries = content_of<Dotted>(state()).entries();
  const auto found = entries.find(key);
  if (found == entries.end()) return std::nullopt;
  return internal::merged_value(found->second);
}

Json Value::to_json(const PrintMessage& print) const {
  if (type() == Type::grow_only_counter) return total();
  if (type() == Type::counter) return balance();
  if (type() == Type::flag) return is_enabled();
  const std::vector<Element> all = elements();
  if (type() == Type::register_) return all.empty() ? Json() : all.front().to_json(print);
  Json items = Json::array();
  for (const Element& element : all) {
    if (const auto value = type() == Type::map ? find(element) : std::nullopt)
      items.push_back({{"key", element.to_json(print)},
                       {"type", to_string(value->type())},
                       {"value", value->to_json(print)}});
    else
      items.push_back(element.to_json(print));
  }
  return items;
}

}  // namespace goakt::crdt
