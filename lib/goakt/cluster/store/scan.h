#pragma once

#include "goakt/base/async/task.h"
#include "goakt/base/export.h"
#include "goakt/base/result.h"
#include "goakt/cluster/store/store.h"

#include <string>
#include <vector>

// Reads of all pages of Store::scan(), for the coroutines of a Strand. The entries are not the
// state of one moment. Errors: those of the store.
namespace goakt::cluster {

// Returns the entries of one partition, ordered by key.
GOAKT_INTERNAL_API coro::Task<Result<std::vector<StoreEntry>>> scan_partition(Store& store,
                                                                              StoreScan request);

// Returns those of all partitions, ordered by key. See StoreScan for the parameters.
GOAKT_INTERNAL_API coro::Task<Result<std::vector<StoreEntry>>> scan_store(
    Store& store, std::string prefix, std::vector<OwnerLabel> omitted);

}  // namespace goakt::cluster
