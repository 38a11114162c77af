#pragma once

#include "goakt/actor/message/moving_tree.h"
#include "goakt/actor/pid.h"
#include "goakt/base/async/strand.h"
#include "goakt/base/log.h"
#include "goakt/cluster/stored/stored_table.h"

#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <unordered_map>
#include <vector>

namespace goakt::cluster {

// Keeps the rows of this node's stored actors up to date, in batches. Use it inside its strand.
//
// A write names the token that this node has last seen. If the row has another one, the node learns
// it, and tries again only if it still holds the name afterwards. A write of an older incarnation
// thus either precedes the first write of the newer one, or fails, however late it arrives.
class RowWriter {
 public:
  // What the writer cannot know about a name.
  struct Names {
    // Returns the encoded record if this node holds the name now, and otherwise an empty text.
    std::function<std::string(const std::string& name)> held_record;
    // Returns false if another actor has taken the name, to which the row belongs now.
    std::function<coro::Task<Result<bool>>(std::string name)> is_abandoned;
    // Adds to a tree what it must keep of the row that it could not read at its start, or lets the
    // tree go.
    std::function<coro::Task<Status>(std::string name)> catch_up;
  };

  // What the row of a running actor should contain.
  struct Tree {
    Pid actor = {};
    // Set only on a standalone node, which has no registry.
    std::string record = {};
    // Those that were spawned from outside, by their paths.
    std::map<std::string, Descendant> children = {};
    // Nothing keeps the state that the row has.
    std::optional<std::string> state = {};
    // Is released when the row has been written.
    std::shared_ptr<void> hold = {};
    // It has started during an outage of the database, and may have a row that it has not read.
    bool is_unread = false;
    // Is set by add(), and tells this tree from an earlier one of the same actor.
    std::uint64_t number = 0;
  };

  RowWriter(coro::Strand& strand, StoredTable& table, std::string owner, Names names, Logger log);

  // An actor has started. `token` is that of its row if that was read, and otherwise 0. Without
  // `may_have_row`, an actor that ends at once causes no request.
  void add(const std::string& name, Tree tree, std::int64_t token, bool may_have_row);
  // Returns null unless a stored actor of that name runs here. Call touch() after a change.
  Tree* find(const std::string& name);
  void touch(const std::string& name);
  // Deletes the row, also one that this node has not written.
  void remove(const std::string& name);
  // The actor has ended here for good.
  void end(const std::string& name);
  // Leaves the row as it is, because the actor continues elsewhere.
  void let_go(const std::string& name);

  // Calls `done` when all changes of that name so far are in the database, with a mark. After an
  // error, they are still written later.
  void commit(const std::string& name, Callback<void> done);
  // Returns when no changes wait, or with the next error.
  coro::Task<Status> flush();

  // Returns true if a stored actor of that name runs here, or its row is yet to be deleted.
  bool contains(const std::string& name) const { return entries_.contains(name); }

  std::vector<Pid> actors() const;

 private:
  struct Waiter {
    std::uint64_t change = 0;
    Callback<void> done;
  };

  struct Entry {
    // Nothing if the row is to be deleted.
    std::optional<Tree> tree = {};
    std::int64_t token = 0;
    // The number of its last change.
    std::uint64_t change = 0;
    bool may_have_row = false;
    bool is_queued = false;
    // The row had another token than expected.
    bool is_contested = false;
    std::vector<Waiter> waiters = {};
  };

  // One write of a batch.
  struct Sent {
    std::string name;
    std::uint64_t change = 0;
    std::int64_t token = 0;
  };

  void enqueue(const std::string& name, Entry& entry);
  coro::Task<> run();
  // Fails if a row could not be written, and has been queued again.
  coro::Task<Status> write_batch();
  // Returns nothing if the row must not be written now.
  coro::Task<std::optional<storage::StoredWrite>> prepare(std::string name);
  void on_written(const Sent& sent, std::int64_t token);
  // Ends the waits for the changes up to that one.
  void finish(Entry& entry, std::uint64_t change, const Status& result);

  coro::Strand& strand_;
  StoredTable& table_;
  const std::string owner_;
  const Names names_;
  const Logger log_;

  std::unordered_map<std::string, Entry> entries_;
  std::deque<std::string> queue_;
  std::uint64_t last_change_ = 0;
  std::size_t waiters_ = 0;
  bool is_running_ = false;
  coro::Notification urgent_{strand_};
  coro::Waiters<void> flushes_;
};

}  // namespace goakt::cluster
