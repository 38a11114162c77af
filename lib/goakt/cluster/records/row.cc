#include "goakt/cluster/records/row.h"

#include "goakt/base/assert.h"

#include <algorithm>
#include <set>
#include <tuple>
#include <utility>

namespace goakt::records {

namespace {

using WriterEntry = std::pair<const Writer, Revision>;

void forget_oldest_writers(Row& row) {
  while (row.writers.size() > Row::kMaxWriters)
    row.writers.erase(std::ranges::min_element(row.writers, {}, &WriterEntry::second));
}

// A row that is full may have forgotten any change that is older than all that it remembers.
bool includes_version(const Row& row, const Row& other) {
  const Revision forgotten =
      row.writers.size() < Row::kMaxWriters
          ? 0
          : std::ranges::min_element(row.writers, {}, &WriterEntry::second)->second;
  return std::ranges::all_of(other.writers, [&](const WriterEntry& change) {
    const auto known = row.writers.find(change.first);
    return change.second <= (known == row.writers.end() ? forgotten : known->second);
  });
}

}  // namespace

Revision Row::revision() const {
  Revision highest = 0;
  for (const WriterEntry& change : writers) highest = std::max(highest, change.second);
  return highest;
}

void Row::succeed(const Row* former, Writer writer, Revision next) {
  GOAKT_ASSERT(writers.empty() && rivals.empty());
  if (former != nullptr) writers = former->writers;
  GOAKT_ASSERT(next > revision());
  writers[writer] = next;
  forget_oldest_writers(*this);
}

Row merge(const Row& left, const Row& right) {
  GOAKT_ASSERT(left.kind == right.kind && left.key == right.key);
  const bool is_left_newer = includes_version(left, right);
  if (is_left_newer != includes_version(right, left)) return is_left_newer ? left : right;
  const auto rank = [](const Row& row) {
    return std::tuple(row.value.has_value(), row.written_ms, row.value);
  };
  Row merged = rank(left) < rank(right) ? right : left;
  std::set<std::string> rivals;
  for (const Row* const row : {&left, &right}) {
    for (const auto& [writer, revision] : row->writers)
      merged.writers[writer] = std::max(merged.writers[writer], revision);
    rivals.insert(row->rivals.begin(), row->rivals.end());
    if (row->value) rivals.insert(*row->value);
  }
  if (merged.value) rivals.erase(*merged.value);
  merged.rivals.assign(rivals.begin(), rivals.end());
  merged.rivals.resize(std::min(rivals.size(), Row::kMaxWriters));
  forget_oldest_writers(merged);
  return merged;
}

}  // namespace goakt::records
