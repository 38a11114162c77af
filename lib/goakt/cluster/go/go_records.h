#pragma once

#include "goakt/base/address.h"
#include "goakt/base/async/strand.h"
#include "goakt/base/result.h"
#include "goakt/cluster/go/departed_go_nodes.h"
#include "goakt/cluster/store/store.h"
#include "goakt/remote/wire/call.h"

#include <cstddef>
#include <functional>
#include <string>
#include <vector>

// Writes to the records that GoAkt (Go) nodes have left or need. The coroutines run on the strand
// of `store`, and return its first error.
namespace goakt::cluster {

// Makes each change, unless its entry has changed since it was read.
coro::Task<Status> write_changes(Store& store, std::vector<DepartedGoNodes::Change> changes);

// For a batch that a Go leader has sent: the encoded records of actors and grains of the node
// `departed`. The actors get a session that has ended, so this node can claim their names, and
// Relocator finds another member for those that it cannot run, and for the eager grains. Records
// that name another node by now remain.
coro::Task<Status> release_go_records(Store& store, NodeAddress departed,
                                      std::vector<std::string> actors,
                                      std::vector<std::string> grains);

// Returns the changes that give each name in `records` to the actor of a Go node that runs under
// it, if the record is that of a goaktd. Both can run after a split, and GoAkt would neither
// register its actor again nor stop it. A goaktd stops its own when it finds the new record.
//
// `running` must have been listed after `records` were read. A record that is still unchanged has
// then existed while the Go actor ran, so the name has not just passed from one to the other.
std::vector<DepartedGoNodes::Change> yield_to_go_actors(const std::vector<StoreEntry>& records,
                                                        const std::vector<Address>& running);

// Starts an actor on a Go node, and returns the result of `spawn`. GoAkt refuses a name that has a
// record, so that is removed first, unless it differs from `record`.
coro::Task<Status> start_on_go_node(Store& store, std::string name, std::string record,
                                    coro::Task<Status> spawn);

// The same for an actor of which nothing but the record remains. That is copied to another key
// meanwhile, and returns if the start fails.
coro::Task<Status> relocate_to_go_node(Store& store, std::string name, std::string record,
                                       coro::Task<Status> spawn);

// Activates a grain on the Go node of its address, and returns the result of `request`. GoAkt
// expects the caller to have written the record. Error: also actor_already_exists.
coro::Task<Status> activate_on_go_node(Store& store, Address grain, std::string record,
                                       std::function<void(Callback<void>)> request);

// Removes the record of a grain if a Go node has written it for the node of that address. Returns
// that record, or an empty text.
coro::Task<Result<std::string>> remove_go_grain(Store& store, Address grain);

// Adds an encoded internalpb.SingletonSpec to the record of an actor that a Go node has just
// started as an ordinary one. Spawns and relocations then treat it as a singleton, until that node
// writes the record again.
coro::Task<Status> mark_go_singleton(Store& store, Address actor, std::string spec);

// Turns the copies of relocate_to_go_node() into records again, unless their names are taken. They
// remain if the store or the node has failed meanwhile. Returns the number of copies.
coro::Task<Result<std::size_t>> restore_record_copies(Store& store);

}  // namespace goakt::cluster
