#include "goakt/cluster/store/scan.h"

#include "goakt/base/async/strand.h"

#include <algorithm>
#include <cstddef>
#include <iterator>
#include <utility>

namespace goakt::cluster {

namespace {

// The number of partitions that are asked at the same time.
constexpr std::size_t kParallelScans = 32;

struct Listing {
  // The request for the next partition.
  StoreScan next;
  std::size_t partitions = 0;
  std::vector<StoreEntry> entries = {};
};

// Takes one partition after another, until none is left or one has failed.
coro::Task<Status> scan_next_partitions(Store& store, Listing& listing) {
  while (listing.next.partition < listing.partitions) {
    auto scan = scan_partition(store, listing.next);
    ++listing.next.partition;
    auto entries = co_await scan;
    if (!entries) {
      listing.next.partition = listing.partitions;
      co_return unexpected(std::move(entries).error());
    }
    std::ranges::move(*entries, std::back_inserter(listing.entries));
  }
  co_return Status();
}

}  // namespace

coro::Task<Result<std::vector<StoreEntry>>> scan_partition(Store& store, StoreScan request) {
  std::vector<StoreEntry> entries;
  for (;; request.after = entries.back().key) {
    GOAKT_CO_TRY(StorePage page, co_await store.scan(request));
    std::ranges::move(page.entries, std::back_inserter(entries));
    if (!page.has_more) co_return std::move(entries);
  }
}

coro::Task<Result<std::vector<StoreEntry>>> scan_store(Store& store, std::string prefix,
                                                       std::vector<OwnerLabel> omitted) {
  Listing listing{{std::move(prefix), std::move(omitted)}, store.partitioning().count};
  if (listing.partitions == 0) co_return co_await scan_partition(store, listing.next);
  std::vector<coro::Pending<Status>> readers;
  for (std::size_t i = 0; i < kParallelScans; ++i)
    readers.push_back(coro::Strand::current().spawn(scan_next_partitions(store, listing)));
  // All of them must end, because they refer to the listing.
  Status status;
  for (auto& reader : readers) {
    Status read = co_await reader;
    if (status) status = std::move(read);
  }
  GOAKT_CO_CHECK(std::move(status));
  std::ranges::sort(listing.entries, {}, &StoreEntry::key);
  co_return std::move(listing.entries);
}

}  // namespace goakt::cluster
