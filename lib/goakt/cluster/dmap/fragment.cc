#include "goakt/cluster/dmap/fragment.h"

#include <algorithm>
#include <bit>
#include <utility>

// The hash table uses linear probing, with its elements in the order of their hashes. The home of a
// hash follows from its upper bits. An element is in its home, or in a later slot if no slot
// between the two is empty. Thus there is no need to mark removed elements: those that were
// displaced move back. Elements with the same hash are adjacent.
//
// The table does not continue at its beginning. It has more slots than homes, as many as the last
// elements need, and the last slot is always empty and ends each search.
namespace goakt::dmap {

std::size_t Fragment::search(std::uint64_t hash) const noexcept {
  std::size_t at = home(hash);
  while (!slots_[at].is_empty() && slots_[at].hash < hash) ++at;
  return at;
}

std::optional<std::size_t> Fragment::index_of(std::uint64_t hash, std::string_view key) const {
  if (empty()) return std::nullopt;
  for (std::size_t at = search(hash); !slots_[at].is_empty() && slots_[at].hash == hash; ++at)
    if (entry_at(slots_[at].offset).key == key) return at;
  return std::nullopt;
}

Entry Fragment::entry_at(std::uint64_t offset) const {
  return *Entry::decode_first(std::string_view(entries_).substr(offset));
}

std::optional<Entry> Fragment::find(std::uint64_t hash, std::string_view key) const {
  const auto at = index_of(hash, key);
  return at ? std::optional(entry_at(slots_[*at].offset)) : std::nullopt;
}

std::optional<EntryGroup> Fragment::group_of(const Entry& entry) const {
  if (group_of_ == nullptr) return std::nullopt;
  return group_of_(entry.key, entry.value);
}

void Fragment::count_in(const Entry& entry) {
  if (entry.expiry != 0) ++expiring_;
  const std::uint64_t checksum = entry.checksum();
  checksum_ += checksum;
  const auto group = group_of(entry);
  if (!group) return;
  GroupTotal& total = groups_[*group];
  ++total.entries;
  total.checksum += checksum;
}

void Fragment::count_out(const Entry& entry) {
  if (entry.expiry != 0) --expiring_;
  const std::uint64_t checksum = entry.checksum();
  checksum_ -= checksum;
  const auto group = group_of(entry);
  if (!group) return;
  GroupTotal& total = groups_.at(*group);
  total.checksum -= checksum;
  if (--total.entries == 0) groups_.erase(*group);
}

std::uint64_t Fragment::checksum_of_label(std::uint64_t label) const noexcept {
  std::uint64_t checksum = 0;
  for (const auto& [group, total] : groups_)
    if (group.label == label) checksum += total.checksum;
  return checksum;
}

void Fragment::put(std::uint64_t hash, const Entry& entry) {
  // A copy, because the views of the entry may refer to entries_.
  const std::string bytes = entry.encode();
  count_in(entry);
  if (const auto at = index_of(hash, entry.key)) {
    auto& offset = slots_[*at].offset;
    count_out(entry_at(offset));
    const std::size_t replaced = entry_at(offset).size();
    if (replaced == bytes.size()) {
      entries_.replace(offset, replaced, bytes);
      return;
    }
    garbage_ += replaced;
    offset = entries_.size();
  } else {
    insert({hash, entries_.size()});
    if (entry.key.starts_with(kIndexedPrefix)) indexed_.emplace(entry.key, hash);
  }
  entries_ += bytes;
  compact();
}

bool Fragment::merge(std::uint64_t hash, const Entry& entry) {
  // A renewal keeps the timestamp, because that is the version of the entry.
  const auto existing = find(hash, entry.key);
  if (existing && existing->timestamp == entry.timestamp && existing->expiry > entry.expiry)
    return false;
  return replicate(hash, entry);
}

bool Fragment::replicate(std::uint64_t hash, const Entry& entry) {
  if (const auto existing = find(hash, entry.key);
      existing && existing->timestamp > entry.timestamp)
    return false;
  put(hash, entry);
  return true;
}

void Fragment::absorb(Fragment other) {
  if (empty())
    *this = std::move(other);
  else
    other.scan(0, other.size(),
               [this](std::uint64_t hash, const Entry& entry) { merge(hash, entry); });
}

bool Fragment::erase(std::uint64_t hash, std::string_view key) {
  const auto found = index_of(hash, key);
  if (!found) return false;
  if (size_ == 1) {
    // A plain assignment would keep the memory of entries_.
    (void)std::exchange(*this, Fragment(group_of_));
    return true;
  }
  if (key.starts_with(kIndexedPrefix)) indexed_.erase(std::string(key));
  std::size_t at = *found;
  garbage_ += entry_at(slots_[at].offset).size();
  count_out(entry_at(slots_[at].offset));
  --size_;
  for (; !slots_[at + 1].is_empty() && home(slots_[at + 1].hash) <= at; ++at)
    slots_[at] = slots_[at + 1];
  slots_[at] = {};
  compact();
  return true;
}

std::uint64_t Fragment::scan(
    std::uint64_t from, std::size_t count,
    const std::function<void(std::uint64_t hash, const Entry& entry)>& visit) const {
  if (empty()) return 0;
  std::size_t visited = 0;
  std::optional<std::uint64_t> previous;
  for (std::size_t at = search(from); at < slots_.size(); ++at) {
    const Slot& slot = slots_[at];
    if (slot.is_empty()) continue;
    if (visited++ >= count && slot.hash != previous) return slot.hash;
    previous = slot.hash;
    visit(slot.hash, entry_at(slot.offset));
  }
  return 0;
}

std::vector<Entry> Fragment::with_prefix(std::string_view prefix) const {
  std::vector<Entry> entries;
  if (prefix.starts_with(kIndexedPrefix)) {
    for (auto at = indexed_.lower_bound(prefix);
         at != indexed_.end() && at->first.starts_with(prefix); ++at)
      entries.push_back(*find(at->second, at->first));
  } else {
    scan(0, size_, [&](std::uint64_t, const Entry& entry) {
      if (entry.key.starts_with(prefix)) entries.push_back(entry);
    });
  }
  return entries;
}

std::vector<Entry> Fragment::in_groups(std::string_view prefix,
                                       const std::vector<std::uint64_t>& omitted) const {
  const auto is_wanted = [&](const EntryGroup& group) {
    return group.prefix == prefix && !std::ranges::binary_search(omitted, group.label);
  };
  if (std::ranges::none_of(groups_, [&](const auto& item) { return is_wanted(item.first); }))
    return {};
  std::vector<Entry> entries = with_prefix(prefix);
  std::erase_if(entries, [&](const Entry& entry) {
    const auto group = group_of(entry);
    return !group || !is_wanted(*group);
  });
  return entries;
}

std::size_t Fragment::allocated() const noexcept {
  return entries_.capacity() + slots_.capacity() * sizeof(Slot);
}

void Fragment::insert(Slot slot) {
  if (const auto homes = std::uint64_t{1} << (64 - shift_); (size_ + 1) * 4 > homes * 3)
    resize_table(size_ + 1);
  const auto place = slots_.begin() + static_cast<std::ptrdiff_t>(search(slot.hash));
  auto gap = std::find_if(place, slots_.end(), [](const Slot& other) { return other.is_empty(); });
  std::move_backward(place, gap, gap + 1);
  *place = slot;
  ++size_;
  if (!slots_.back().is_empty()) slots_.emplace_back();
}

void Fragment::resize_table(std::size_t size) {
  const std::size_t homes = std::bit_ceil(std::max<std::size_t>(size * 4 / 3 + 1, 8));
  shift_ = 64 - std::countr_zero(homes);
  std::vector<Slot> slots(homes + 1);
  std::size_t next = 0;
  for (const Slot& slot : slots_) {
    if (slot.is_empty()) continue;
    next = std::max(next, home(slot.hash));
    slots[next++] = slot;
    if (next == slots.size()) slots.emplace_back();
  }
  slots_ = std::move(slots);
}

void Fragment::compact() {
  constexpr std::size_t kMinGarbage = 4096;
  if (garbage_ <= std::max(used(), kMinGarbage)) return;
  std::string entries;
  entries.reserve(used());
  for (Slot& slot : slots_) {
    if (slot.is_empty()) continue;
    const auto offset = std::exchange(slot.offset, entries.size());
    entries.append(entries_, offset, entry_at(offset).size());
  }
  entries_ = std::move(entries);
  garbage_ = 0;
  resize_table(size_);
}

}  // namespace goakt::dmap
