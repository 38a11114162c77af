#include "goakt/cluster/crdt/values/internal/state.h"

#include <algorithm>
#include <iterator>
#include <limits>
#include <tuple>
#include <utility>
#include <vector>

namespace goakt::crdt::internal {

namespace {

// Bounds the tags, lengths and numbers that protobuf puts around a string.
constexpr std::size_t kFieldBytes = 32;

std::size_t bytes_of_entry(const Element& key, const Dotted::Dots& dots) {
  const std::size_t key_bytes = key.frame().size() + kFieldBytes;
  std::size_t bytes = key_bytes;
  std::size_t value_bytes = 0;
  for (const auto& [writer, dot] : dots) {
    bytes += writer.size() + kFieldBytes;
    if (dot.value) value_bytes += dot.value->bytes();
  }
  if (value_bytes == 0) return bytes;
  // A map repeats the key with the merged value, and sends concurrent values in addition.
  return bytes + key_bytes + value_bytes * (dots.size() > 1 ? 2 : 1);
}

// Writers may disagree on the type of a map's value. All copies then choose the same one.
bool merge_any(Value& mine, const Value& theirs) {
  if (mine.type() == theirs.type()) return mine.merge(theirs);
  if (mine.type() > theirs.type()) return false;
  mine = theirs;
  return true;
}

// Drops the dots that the other copy has seen and removed, and merges the values of common ones.
bool merge_known_dots(Dotted::Dots& mine, const Dotted::Dots& theirs, const Tally& their_clock) {
  bool has_changed = false;
  for (auto at = mine.begin(); at != mine.end();) {
    auto& [writer, dot] = *at;
    const auto twin = theirs.find(writer);
    const bool is_common = twin != theirs.end() && twin->second.number == dot.number;
    const bool is_removed = !is_common && dot.number <= their_clock.of(writer);
    if (is_common && dot.value) has_changed |= merge_any(*dot.value, *twin->second.value);
    has_changed |= is_removed;
    at = is_removed ? mine.erase(at) : std::next(at);
  }
  return has_changed;
}

}  // namespace

std::uint64_t Tally::of(std::string_view writer) const {
  const auto found = slots_.find(writer);
  return found == slots_.end() ? 0 : found->second;
}

bool Tally::raise(std::string_view writer, std::uint64_t number) {
  const auto found = slots_.find(writer);
  if (number <= (found == slots_.end() ? 0 : found->second)) return false;
  if (found == slots_.end()) {
    slots_.emplace(writer, number);
    slot_bytes_ += writer.size() + kFieldBytes;
  } else {
    found->second = number;
  }
  return true;
}

bool Tally::merge(const Tally& other) {
  bool has_changed = false;
  for (const auto& [writer, number] : other.slots_) has_changed |= raise(writer, number);
  return has_changed;
}

std::size_t Tally::bytes() const {
  return kFieldBytes + slot_bytes_;
}

bool Counts::merge(const Counts& other) {
  const bool has_risen = up.merge(other.up);
  return down.merge(other.down) || has_risen;
}

std::size_t Counts::bytes() const {
  return up.bytes() + down.bytes();
}

bool Switch::merge(const Switch& other) {
  return other.is_on && !std::exchange(is_on, true);
}

std::size_t Switch::bytes() const {
  return kFieldBytes;
}

bool LastWrite::merge(const LastWrite& other) {
  if (other.write <= write) return false;
  write = other.write;
  return true;
}

std::size_t LastWrite::bytes() const {
  return kFieldBytes + (write ? write->writer.size() + write->content.frame().size() : 0);
}

Dotted::Dotted(Entries entries, Tally clock)
    : entries_(std::move(entries)), clock_(std::move(clock)) {
  measure();
}

void Dotted::measure() {
  entry_bytes_ = 0;
  for (const auto& [key, dots] : entries_) entry_bytes_ += bytes_of_entry(key, dots);
}

void Dotted::write(Element key, std::optional<Value> value, Writer& writer) {
  // Only a faulty peer can raise the clock to its end. The last number is then used again.
  constexpr std::uint64_t kLast = std::numeric_limits<std::uint64_t>::max();
  writer.sequence = std::min(std::max(writer.sequence, clock_.of(writer.id)), kLast - 1) + 1;
  writer.has_changed = true;
  clock_.raise(writer.id, writer.sequence);

  const auto [at, is_new] = entries_.try_emplace(std::move(key));
  Dots& dots = at->second;
  if (!is_new) entry_bytes_ -= bytes_of_entry(at->first, dots);
  std::erase_if(dots, [&](const auto& one) { return one.first != writer.id; });
  if (dots.empty()) dots.emplace(writer.id, Dot{});
  dots.begin()->second = Dot{writer.sequence, std::move(value)};
  entry_bytes_ += bytes_of_entry(at->first, dots);
}

Dotted::Dots Dotted::take(const Element& key) {
  auto entry = entries_.extract(key);
  if (entry.empty()) return {};
  entry_bytes_ -= bytes_of_entry(entry.key(), entry.mapped());
  return std::move(entry.mapped());
}

bool Dotted::merge(const Dotted& other) {
  const Dots none;
  bool has_changed = false;
  for (auto at = entries_.begin(); at != entries_.end();) {
    const auto twin = other.entries_.find(at->first);
    const Dots& theirs = twin == other.entries_.end() ? none : twin->second;
    has_changed |= merge_known_dots(at->second, theirs, other.clock_);
    at = at->second.empty() ? entries_.erase(at) : std::next(at);
  }
  for (const auto& [key, dots] : other.entries_)
    for (const auto& [writer, dot] : dots)
      if (dot.number > clock_.of(writer)) entries_[key].insert_or_assign(writer, dot);
  // Each new dot also raises the clock.
  has_changed |= clock_.merge(other.clock_);
  if (has_changed) measure();
  return has_changed;
}

bool Dotted::add_next_dots(const Dotted& delta) {
  std::vector<std::tuple<std::uint64_t, std::string_view, const Element*>> additions;
  for (const auto& [key, dots] : delta.entries_)
    for (const auto& [writer, dot] : dots) additions.emplace_back(dot.number, writer, &key);
  std::ranges::stable_sort(additions, {}, [](const auto& one) { return std::get<0>(one); });

  bool has_changed = false;
  for (const auto& [number, writer, key] : additions) {
    // After a gap, the clock would cover dots that this copy has not seen, and so remove them.
    if (number != clock_.of(writer) + 1) continue;
    Dots dots = take(*key);
    dots.insert_or_assign(std::string(writer), Dot{number, std::nullopt});
    entry_bytes_ += bytes_of_entry(*key, dots);
    entries_.emplace(*key, std::move(dots));
    has_changed |= clock_.raise(writer, number);
  }
  return has_changed;
}

Value merged_value(const Dotted::Dots& dots) {
  Value merged = *dots.begin()->second.value;
  for (const auto& [writer, dot] : dots) merge_any(merged, *dot.value);
  return merged;
}

Value make_register(Element content) {
  return State::make(Type::register_, LastWrite{LastWrite::Write{0, {}, std::move(content)}});
}

const Element& register_content(const Value& value) {
  return std::get<LastWrite>(State::of(value).content).write->content;
}

}  // namespace goakt::crdt::internal
