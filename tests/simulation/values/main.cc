// Changes and merges copies of each replicated type at random, and checks the laws of merging on
// the states that they pass through.

#include "goakt/base/random.h"
#include "goakt/cluster/crdt/values/value.h"
#include "tests/simulation/sweep.h"

#include <algorithm>
#include <array>
#include <internal/crdt.pb.h>
#include <iostream>
#include <map>
#include <set>
#include <string>
#include <vector>

namespace sim::values {

namespace {

using goakt::Rng;
using goakt::crdt::Element, goakt::crdt::Type, goakt::crdt::Value, goakt::crdt::Writer;

constexpr std::array<std::string_view, 3> kWriters = {"a", "b", "c"};
constexpr int kTypes = 7;
constexpr int kSteps = 40;
constexpr int kSamples = 10;

struct Violation {
  std::string_view law;
};

void require(bool holds, std::string_view law) {
  if (!holds) throw Violation{law};
}

// There are few, so that writes collide.
Element any_element(Rng& rng) {
  const auto number = static_cast<std::int64_t>(rng.below(2));
  return rng.chance(0.5) ? Element::of(number) : Element::of(std::to_string(number));
}

void change(Value& value, Writer& writer, Rng& rng, int depth = 0) {
  // Some amounts saturate the counter.
  const std::uint64_t amount = rng.chance(0.05) ? rng() : rng.below(4);
  const bool subtracts = rng.chance(0.3);
  switch (value.type()) {
    case Type::grow_only_counter:
      return value.increment(amount, writer);
    case Type::counter:
      return subtracts ? value.decrement(amount, writer) : value.increment(amount, writer);
    case Type::flag:
      return value.enable(writer);
    case Type::register_:
    case Type::multi_register:
      return value.assign(any_element(rng), writer);
    case Type::set:
      return subtracts ? value.remove(any_element(rng), writer)
                       : value.add(any_element(rng), writer);
    case Type::map: {
      if (subtracts || depth == 2) return value.remove(any_element(rng), writer);
      const Element key = any_element(rng);
      const auto known = value.find(key);
      const Type type =
          known && rng.chance(0.9) ? known->type() : static_cast<Type>(1 + rng.below(kTypes));
      return value.update(key, type, writer,
                          [&](Value& nested) { change(nested, writer, rng, depth + 1); });
    }
  }
}

Value merged(Value a, const Value& b) {
  const Value before = a;
  const bool has_changed = a.merge(b);
  require(has_changed == (a != before), "a merge reports whether it has changed the value");
  return a;
}

Value over_the_wire(const Value& value) {
  internalpb::CRDTData data;
  value.encode(data);
  require(data.ByteSizeLong() <= value.bytes(), "bytes() bounds the encoded size");
  const auto decoded = Value::decode(data);
  require(decoded && *decoded == value, "a value is decoded as it was encoded");
  return *decoded;
}

// GoAkt keeps only the merged value of each key of a map.
Value through_goakt(const Value& value) {
  internalpb::CRDTData data;
  value.encode(data);
  if (!data.has_or_map()) return value;
  for (auto& entry : *data.mutable_or_map()->mutable_key_set()->mutable_entries())
    for (auto& dot : *entry.mutable_dots()) dot.clear_value();
  return *Value::decode(data);
}

void check_laws(const Value& a, const Value& b, const Value& c) {
  const Value both = merged(a, b);
  require(both == merged(b, a), "merging is commutative");
  require(merged(both, c) == merged(a, merged(b, c)), "merging is associative");
  require(merged(both, b) == both, "merging is idempotent");
  require((a.hash() == b.hash()) == (a == b), "hashes are equal if the values are");
  require(over_the_wire(both).hash() == both.hash(), "the hash is the same on all nodes");
}

// Returns the hash of the value on which the copies agree in the end.
std::uint64_t check_type(Type type, Rng& rng) {
  std::vector<Value> copies(kWriters.size(), Value(type));
  std::vector<Value> history = {Value(type)};
  const auto any_state = [&] { return history[rng.below(history.size())]; };
  for (int step = 0; step < kSteps; ++step) {
    const std::size_t at = rng.below(copies.size());
    Value& copy = copies[at];
    const Value before = copy;
    if (rng.chance(0.4)) {
      const Value sent = any_state();  // late, repeated and out of order
      copy = merged(copy, rng.chance(0.2) ? through_goakt(sent) : over_the_wire(sent));
    } else {
      // Clocks jump backwards, and often agree.
      Writer writer{kWriters[at], goakt::WallTime(goakt::Duration(rng.below(8)))};
      change(copy, writer, rng);
      require(writer.has_changed == (copy != before), "an update reports whether it has an effect");
      require(merged(before, copy) == copy, "an update supersedes the state that it changes");
    }
    history.push_back(copy);
  }
  for (int i = 0; i < kSamples; ++i) {
    const std::array states = {any_state(), any_state(), any_state()};
    check_laws(states[0], states[1], states[2]);
  }
  for (Value& copy : copies) {
    for (std::size_t i = history.size(); i > 1; --i)
      std::swap(history[i - 1], history[rng.below(i)]);
    for (const Value& state : history) copy.merge(state);
    require(copy == copies.front(), "copies that have seen the same states are equal");
  }
  return copies.front().hash();
}

// The specification of a set, with a record of every addition and removal.
struct SetModel {
  std::map<int, Element> added;
  std::set<int> removed;

  std::vector<Element> elements() const {
    std::set<Element> present;
    for (const auto& [id, element] : added)
      if (!removed.contains(id)) present.insert(element);
    return {present.begin(), present.end()};
  }
};

void check_set_against_model(Rng& rng) {
  std::vector<Value> copies(kWriters.size(), Value(Type::set));
  std::vector<SetModel> models(kWriters.size());
  for (int step = 0; step < kSteps; ++step) {
    const std::size_t at = rng.below(copies.size()), other = rng.below(copies.size());
    const Element element = any_element(rng);
    Writer writer{kWriters[at]};
    SetModel& model = models[at];
    if (at != other && rng.chance(0.5)) {
      copies[at].merge(copies[other]);
      model.added.insert(models[other].added.begin(), models[other].added.end());
      model.removed.insert(models[other].removed.begin(), models[other].removed.end());
    } else if (rng.chance(0.6)) {
      copies[at].add(element, writer);
      model.added.emplace(step, element);
    } else {
      copies[at].remove(element, writer);
      for (const auto& [id, added] : model.added)
        if (added == element) model.removed.insert(id);
    }
    require(copies[at].elements() == model.elements(),
            "a set holds the additions that no removal has seen");
  }
}

// GoAkt's delta of an addition: the new element, with the clock of the whole set.
Value delta_of_goakt(const Value& set, const Element& added) {
  internalpb::CRDTData data;
  set.encode(data);
  auto& entries = *data.mutable_or_set()->mutable_entries();
  const auto is_old = [&](const auto& entry) { return entry.element() != added.frame(); };
  entries.erase(std::remove_if(entries.begin(), entries.end(), is_old), entries.end());
  return *Value::decode(data);
}

void check_deltas_of_goakt(Rng& rng) {
  Value theirs(Type::set), ours(Type::set);
  for (std::int64_t step = 0; step < kSteps; ++step) {
    Writer writer{"go"};
    const bool is_current = ours == theirs;
    theirs.add(Element::of(step), writer);
    if (rng.chance(0.1)) continue;  // the delta is lost
    ours.merge_delta(delta_of_goakt(theirs, Element::of(step)));
    require(!is_current || ours == theirs, "deltas that arrive in order are enough");
    require(merged(theirs, ours) == theirs, "a delta causes no removal");
    if (rng.chance(0.2)) ours.merge(theirs);
  }
}

std::optional<std::uint64_t> run_seed(std::uint64_t seed) {
  Rng rng(seed);
  try {
    std::uint64_t digest = 0;
    for (int type = 1; type <= kTypes; ++type) digest += check_type(static_cast<Type>(type), rng);
    check_set_against_model(rng);
    check_deltas_of_goakt(rng);
    return digest;
  } catch (const Violation& violation) {
    std::cout << "seed " << seed << " violates: " << violation.law << std::endl;
    return std::nullopt;
  }
}

}  // namespace

}  // namespace sim::values

int main(int argc, char** argv) {
  sim::Sweep sweep;
  return sweep.parse(argc, argv) ? sweep.run(sim::values::run_seed) : 2;
}
