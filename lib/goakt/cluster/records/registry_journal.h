#pragma once

#include "goakt/base/export.h"
#include "goakt/cluster/records/journal.h"
#include "goakt/cluster/store/store.h"

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string_view>
#include <utility>

namespace goakt::records {

// The journal in the store of the actor registry, that is, in the distributed map or in etcd.
//
// That store is atomic only for one key. So a batch is first written to new entries, the segments,
// each of which names the one before it. Then one conditional write lets the head name the last of
// them. A reader follows the chain from the head to the segment that it has seen last, and so reads
// only the head while nothing changes.
//
// The map can lose single entries. A reader that finds the chain broken removes the head, so that
// all members see an empty journal, and fill it again.
class GOAKT_INTERNAL_API RegistryJournal final : public Journal {
 public:
  static constexpr std::string_view kHeadKey = "goaktd.records";
  // Followed by the random id of a segment.
  static constexpr std::string_view kSegmentPrefix = "goaktd.records::";

  explicit RegistryJournal(std::shared_ptr<cluster::Store> store) : store_(std::move(store)) {}

  coro::Task<Result<std::optional<Batch>>> read() override;
  coro::Task<Result<bool>> append(Batch batch) override;

  bool wants_whole(std::size_t rows) const override { return seen_.growth.wants_whole(rows); }

 private:
  // The state of the journal at one moment.
  struct End {
    // Its version is 0 and its value empty if the journal is empty.
    cluster::StoreEntry head = {};
    std::uint64_t position = 0;
    Growth growth = {};
    bool wants_all_kinds = false;
  };

  // Reads what follows `seen_`, and advances that. Returns nothing if the chain is broken.
  coro::Task<Result<std::optional<Batch>>> read_chain(cluster::StoreEntry head);

  const std::shared_ptr<cluster::Store> store_;
  bool has_read_ = false;
  End seen_;
};

}  // namespace goakt::records
