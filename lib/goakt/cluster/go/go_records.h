#pragma once

#include "goakt/base/export.h"
#include "goakt/base/result.h"
#include "goakt/cluster/go/departed_go_nodes.h"

#include <cstddef>
#include <string>
#include <vector>

// Writes to the records of GoAkt (Go) nodes that have left. The functions block until the store has
// responded, and return its first error.
namespace goakt::cluster {

class Store;

// Makes each change, unless its entry has changed since it was read.
GOAKT_API Status write_changes(Store& store, const std::vector<DepartedGoNodes::Change>& changes);

// For a batch that a Go leader has sent: the encoded records of actors, and the ids of grains, of
// the node `departed`, HOST:PORT of its remoting. The actors get a session that has ended, so this
// node can claim their names, and Relocator finds another member for those that it cannot run. The
// records of the grains are removed, so their next message activates them on a Go node. Records
// that name another node by now remain.
GOAKT_API Status release_go_records(Store& store, const std::string& departed,
                                    const std::vector<std::string>& actors,
                                    const std::vector<std::string>& grains);

// GoAkt refuses to spawn an actor whose name has a record, but the record is all that remains of an
// actor that waits for its relocation. So it is copied to another key before it is removed. It is
// not removed if it differs from `record`. Fails while the copy of another record has that key.
GOAKT_API Status set_record_aside(Store& store, const std::string& name, const std::string& record);
// Removes the copy, once the actor runs.
GOAKT_API Status discard_record_copy(Store& store, const std::string& record);
// Turns the copy into the record again, unless the name is taken, after the spawn has failed.
GOAKT_API Status restore_record_copy(Store& store, const std::string& name,
                                     const std::string& record);
// Turns all copies into records again, unless their names are taken. They remain of spawns that
// have failed, and of leaders that have. Returns the number of copies.
GOAKT_API Result<std::size_t> restore_record_copies(Store& store);

}  // namespace goakt::cluster
