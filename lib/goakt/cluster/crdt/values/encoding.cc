// Converts values to and from GoAkt's message CRDTData.

#include "goakt/cluster/crdt/values/internal/state.h"
#include "goakt/cluster/crdt/values/value.h"

#include <fmt/format.h>
#include <internal/crdt.pb.h>

namespace goakt::crdt {

namespace {

using internal::Counts;
using internal::Dotted;
using internal::LastWrite;
using internal::State;
using internal::Switch;
using internal::Tally;
using WireTally = google::protobuf::Map<std::string, std::uint64_t>;

// Each read of a key of a map merges the values of its concurrent writes.
constexpr std::size_t kMaxWritersOfKey = 1024;

tl::unexpected<Error> malformed_value(std::string_view reason) {
  return fail(ErrorCode::invalid_message, fmt::format("invalid replicated value: {}", reason));
}

void encode_tally(const Tally& tally, WireTally& out) {
  for (const auto& [writer, number] : tally.slots()) out[writer] = number;
}

Tally decode_tally(const WireTally& data) {
  Tally tally;
  for (const auto& slot : data) tally.raise(slot.first, slot.second);
  return tally;
}

// Encodes a set, or with `map` the keys and the values of a map.
void encode_entries(const Dotted& dotted, internalpb::ORSetData& out, internalpb::ORMapData* map) {
  encode_tally(dotted.clock(), *out.mutable_clock());
  for (const auto& [key, dots] : dotted.entries()) {
    std::optional<Value> merged;
    if (map != nullptr) {
      merged = internal::merged_value(dots);
      auto& pair = *map->add_entries();
      pair.set_key(key.frame());
      merged->encode(*pair.mutable_value());
    }
    auto& entry = *out.add_entries();
    entry.set_element(key.frame());
    for (const auto& [writer, dot] : dots) {
      auto& encoded = *entry.add_dots();
      encoded.set_node_id(writer);
      encoded.set_counter(dot.number);
      if (dot.value != merged) dot.value->encode(*encoded.mutable_value());
    }
  }
}

void encode_multi_register(const Dotted& dotted, internalpb::MVRegisterData& out) {
  encode_tally(dotted.clock(), *out.mutable_clock());
  for (const auto& [key, dots] : dotted.entries()) {
    for (const auto& [writer, dot] : dots) {
      auto& entry = *out.add_entries();
      entry.set_value(internal::register_content(*dot.value).frame());
      entry.set_node_id(writer);
      entry.set_counter(dot.number);
    }
  }
}

void encode_register(const LastWrite& last, internalpb::LWWRegisterData& out) {
  if (!last.write) return;
  out.set_value(last.write->content.frame());
  out.set_timestamp_nanos(last.write->nanos);
  out.set_node_id(last.write->writer);
}

// Builds a Dotted value from the dots that a peer has sent; a dot identifies one write by its
// writer and a counter. The builder rejects dots that the value's vector clock does not cover,
// keeps only each writer's latest dot in an entry, and drops empty entries.
class DottedBuilder {
 public:
  explicit DottedBuilder(const WireTally& clock) : clock_(decode_tally(clock)) {}

  [[nodiscard]] Status add(Dotted::Dots& dots, const std::string& writer, Dotted::Dot dot) const {
    if (dot.number == 0 || dot.number > clock_.of(writer))
      return malformed_value("its clock does not cover one of its writes");
    // GoAkt keeps the earlier dots of a writer until it prunes them.
    Dotted::Dot& kept = dots[writer];
    if (dot.number > kept.number) kept = std::move(dot);
    return {};
  }

  Dotted::Dots& entry(Element key) { return entries_[std::move(key)]; }

  Value finish(Type type) {
    std::erase_if(entries_, [](const auto& entry) { return entry.second.empty(); });
    return State::make(type, Dotted(std::move(entries_), std::move(clock_)));
  }

 private:
  Dotted::Entries entries_;
  Tally clock_;
};

Result<Value> decode_register(const internalpb::LWWRegisterData& data) {
  if (data.value().empty()) return Value(Type::register_);
  GOAKT_TRY(Element content, Element::parse(data.value()));
  return State::make(
      Type::register_,
      LastWrite{LastWrite::Write{data.timestamp_nanos(), data.node_id(), std::move(content)}});
}

Result<Value> decode_multi_register(const internalpb::MVRegisterData& data) {
  DottedBuilder built(data.clock());
  for (const auto& entry : data.entries()) {
    GOAKT_TRY(Element content, Element::parse(entry.value()));
    GOAKT_CHECK(built.add(built.entry({}), entry.node_id(),
                          {entry.counter(), internal::make_register(std::move(content))}));
  }
  return built.finish(Type::multi_register);
}

Result<Value> decode_set(const internalpb::ORSetData& data) {
  DottedBuilder built(data.clock());
  for (const auto& entry : data.entries()) {
    GOAKT_TRY(Element element, Element::parse(entry.element()));
    Dotted::Dots& dots = built.entry(std::move(element));
    for (const auto& dot : entry.dots())
      GOAKT_CHECK(built.add(dots, dot.node_id(), {dot.counter(), std::nullopt}));
  }
  return built.finish(Type::set);
}

Result<Value> decode_value(const internalpb::CRDTData& data, std::size_t max_bytes, int depth);

Result<Value> decode_map(const internalpb::ORMapData& data, std::size_t max_bytes, int depth) {
  if (depth == Value::kMaxDepth)
    return malformed_value(fmt::format("maps are nested more than {} deep", Value::kMaxDepth));
  std::map<Element, Value> values;
  for (const auto& pair : data.entries()) {
    GOAKT_TRY(Element key, Element::parse(pair.key()));
    GOAKT_TRY(Value value, decode_value(pair.value(), max_bytes, depth + 1));
    values.insert_or_assign(std::move(key), std::move(value));
  }
  DottedBuilder built(data.key_set().clock());
  for (const auto& entry : data.key_set().entries()) {
    GOAKT_TRY(Element key, Element::parse(entry.element()));
    const auto merged = values.find(key);
    if (merged == values.end()) return malformed_value("a key of a map has no value");
    Dotted::Dots& dots = built.entry(std::move(key));
    for (const auto& dot : entry.dots()) {
      GOAKT_TRY(Value value, dot.has_value() ? decode_value(dot.value(), max_bytes, depth + 1)
                                             : Result<Value>(merged->second));
      GOAKT_CHECK(built.add(dots, dot.node_id(), {dot.counter(), std::move(value)}));
    }
    if (dots.size() > kMaxWritersOfKey)
      return malformed_value(
          fmt::format("a key of a map has more than {} concurrent writes", kMaxWritersOfKey));
  }
  return built.finish(Type::map);
}

Result<Value> decode_by_type(const internalpb::CRDTData& data, std::size_t max_bytes, int depth) {
  using Data = internalpb::CRDTData;
  switch (data.type_case()) {
    case Data::kGCounter:
      return State::make(Type::grow_only_counter,
                         Counts{decode_tally(data.g_counter().state()), {}});
    case Data::kPnCounter:
      return State::make(Type::counter,
                         Counts{decode_tally(data.pn_counter().increments().state()),
                                decode_tally(data.pn_counter().decrements().state())});
    case Data::kLwwRegister:
      return decode_register(data.lww_register());
    case Data::kOrSet:
      return decode_set(data.or_set());
    case Data::kOrMap:
      return decode_map(data.or_map(), max_bytes, depth);
    case Data::kFlag:
      return State::make(Type::flag, Switch{data.flag().enabled()});
    case Data::kMvRegister:
      return decode_multi_register(data.mv_register());
    case Data::TYPE_NOT_SET:
      break;
  }
  return malformed_value("its type is unknown");
}

Result<Value> decode_value(const internalpb::CRDTData& data, std::size_t max_bytes, int depth) {
  Result<Value> value = decode_by_type(data, max_bytes, depth);
  if (value && value->bytes() > max_bytes)
    return malformed_value(
        fmt::format("it takes {} bytes, and the limit is {}", value->bytes(), max_bytes));
  return value;
}

}  // namespace

void Value::encode(internalpb::CRDTData& out) const {
  const auto& content = state().content;
  switch (type()) {
    case Type::grow_only_counter:
      return encode_tally(std::get<Counts>(content).up, *out.mutable_g_counter()->mutable_state());
    case Type::counter: {
      auto& counter = *out.mutable_pn_counter();
      encode_tally(std::get<Counts>(content).up, *counter.mutable_increments()->mutable_state());
      encode_tally(std::get<Counts>(content).down, *counter.mutable_decrements()->mutable_state());
      return;
    }
    case Type::register_:
      return encode_register(std::get<LastWrite>(content), *out.mutable_lww_register());
    case Type::set:
      return encode_entries(std::get<Dotted>(content), *out.mutable_or_set(), nullptr);
    case Type::map: {
      auto& map = *out.mutable_or_map();
      return encode_entries(std::get<Dotted>(content), *map.mutable_key_set(), &map);
    }
    case Type::flag:
      return out.mutable_flag()->set_enabled(is_enabled());
    case Type::multi_register:
      return encode_multi_register(std::get<Dotted>(content), *out.mutable_mv_register());
  }
}

Result<Value> Value::decode(const internalpb::CRDTData& data, std::size_t max_bytes) {
  return decode_value(data, max_bytes, 0);
}

}  // namespace goakt::crdt
