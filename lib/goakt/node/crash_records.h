#pragma once

#include "goakt/actor/quarantine/crash_log.h"
#include "goakt/base/export.h"
#include "goakt/cluster/records/snapshot.h"

#include <vector>

// The crash log as records, one for each process that has a note.
namespace goakt::node {

GOAKT_INTERNAL_API extern const records::Kind<CrashNote> kCrashes;

GOAKT_INTERNAL_API CrashLog crash_log_of(const std::vector<records::Record<CrashNote>>& stored);
// Writes what differs between the two logs.
GOAKT_INTERNAL_API void write_crash_log(const CrashLog& stored, const CrashLog& wanted,
                                        records::Transaction& transaction);

}  // namespace goakt::node
