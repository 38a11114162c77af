#pragma once

#include "goakt/base/export.h"
#include "goakt/cluster/records/journal.h"
#include "goakt/cluster/records/snapshot.h"

#include <array>
#include <cstddef>
#include <cstdint>
#include <set>
#include <string>
#include <utility>
#include <vector>

namespace goakt::records {

// The places of Journals.
enum class Place : std::uint8_t { database, registry, file };

inline constexpr std::array kPlaces = {Place::database, Place::registry, Place::file};

// One member's copy of the records, together with what each of its journals lacks. It does no I/O.
// Not thread-safe.
//
// With a database, the copy mirrors it for the kinds that do not change in an outage, so a restore
// of the database also restores those. All other rows are merged, from wherever they come. So are
// these, once the cluster has had a member without a database, which can get and change them only
// in the registry.
class GOAKT_INTERNAL_API Replica {
 public:
  // A removal is remembered for this many revisions. A record can return from a copy that
  // has missed more changes than that.
  static constexpr Revision kRemovalLifetime = 10'000;

  // `places` are those that the member has.
  explicit Replica(std::set<Place> places)
      : places_(std::move(places)), mirrors_(places_.contains(Place::database)) {}

  const Snapshot& snapshot() const { return snapshot_; }

  // Returns true until a journal has had a row.
  bool is_unused() const { return highest_ == 0; }

  // Returns the writes of the transaction as the next versions of their records.
  std::vector<Row> prepare(const Transaction& transaction, Writer writer, std::int64_t now_ms);
  // Takes rows that `source` has, because they have been read from it or appended to it.
  void absorb(Place source, const Batch& batch);
  // Takes rows that no journal has yet.
  void accept(const std::vector<Row>& rows);

  bool is_ahead_of(Place place) const { return !lacking_[index_of(place)].empty(); }

  // Returns the number of rows that belong into the registry and the file.
  std::size_t merged_rows() const;
  // Returns the rows that the journal lacks, or all that belong there.
  Batch rows_for(Place place, bool is_whole) const;

 private:
  // The kind and the key.
  using Path = std::pair<std::string, std::string>;

  static std::size_t index_of(Place place) { return static_cast<std::size_t>(place); }

  bool is_mirrored(const Row& row) const { return mirrors_ && row.in_outage == InOutage::refused; }

  void keep(Row row);
  void mirror(const Row& row);
  void stop_mirroring();
  // Returns true if the copy has more than that row afterwards.
  bool merge_in(const Row& row);
  void compare_with_whole(Place source, const Batch& batch);
  void forget_old_removals();

  const std::set<Place> places_;
  bool mirrors_;
  Snapshot snapshot_;
  Revision highest_ = 0;
  std::array<std::set<Path>, kPlaces.size()> lacking_;
  // An entry stays when its record is written again.
  std::set<std::pair<Revision, Path>> removals_;
};

}  // namespace goakt::records
