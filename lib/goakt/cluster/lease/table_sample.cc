#include "goakt/cluster/lease/table_sample.h"

#include <algorithm>

namespace goakt::cluster {

namespace {

// PostgreSQL touches at most about 50 pages for a table of this size.
constexpr std::size_t kMaxUnsampledRows = 7;

}  // namespace

std::optional<storage::LeaseSample> sample_after(const storage::LeaseView& view, ProcessKey self,
                                                 std::size_t turn) {
  const std::size_t size = view.rows.size();
  if (size <= kMaxUnsampledRows) return std::nullopt;
  const auto own = std::ranges::lower_bound(
      view.rows, self, {}, [](const storage::LeaseRow& row) { return row.node.process; });
  const auto process_at = [&](std::size_t distance) {
    const auto index = static_cast<std::size_t>(own - view.rows.begin()) + distance;
    return view.rows[index % size].node.process;
  };
  return storage::LeaseSample{
      view.record.epoch, view.server, size, {process_at(1), process_at(2 + turn % (size - 2))}};
}

storage::LeaseView with_sample(storage::LeaseView view, const storage::LeaseView& sample) {
  view.identity = sample.identity;
  for (storage::LeaseRow& row : view.rows) {
    row.is_stale = true;
    for (const storage::LeaseRow& fresh : sample.rows)
      if (fresh.node.process == row.node.process) row = {row.node, fresh.renewals, fresh.silence};
  }
  return view;
}

}  // namespace goakt::cluster
