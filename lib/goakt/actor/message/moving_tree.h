#pragma once

#include "goakt/actor/message/loss.h"
#include "goakt/base/names.h"

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

// What travels with a top-level actor that moves to another node. Plain values.
namespace goakt {

// A timer or a schedule of an actor that is moving to another node.
struct MovingTimer {
  std::string reference;
  // The MessageType::name of its message.
  std::string type = {};
  // Not set if the message cannot be serialized. Empty if its type has no data members.
  std::optional<std::string> message = {};
  // Until it is due next. Negative if it is overdue.
  std::chrono::nanoseconds remaining{0};
  // At most one of these is set.
  std::chrono::nanoseconds interval{0};
  std::string cron = {};
  // For a cron expression: its zone, and its next time in seconds since 1970.
  std::string zone = {};
  std::int64_t cron_due = 0;

  // For a schedule. Its receiver is a name or a grain, or else has a handle. Handles are written as
  // by pack_handle() in actor/ports/belongings.h.
  std::string receiver_name = {};
  std::string receiver = {};
  std::string sender = {};
  bool is_paused = false;

  // Returns an upper bound of its size in a request.
  std::size_t bytes() const {
    constexpr std::size_t kFraming = 96;
    return kFraming + reference.size() + type.size() + (message ? message->size() : 0) +
           cron.size() + zone.size() + receiver_name.size() + receiver.size() + sender.size();
  }
};

// A death watch that an actor takes to another node. At least one member is set.
struct MovingWatch {
  // The name or the grain, if it was not watched by its handle.
  std::string name = {};
  // The handle, unless it is still being looked up.
  std::string actor = {};
};

// What an actor takes to another node besides its snapshot.
struct Belongings {
  std::vector<MovingTimer> timers = {};
  std::vector<MovingTimer> schedules = {};
  std::vector<MovingWatch> watches = {};
  std::vector<std::string> topics = {};
  // Messages of other actors of its tree may be waiting in its old mailbox.
  bool has_backlog = false;
  // The reason of hold_messages(), if an operator has suspended it.
  std::string suspension = {};
  // For a whole tree: the paths of other moving actors whose old mailboxes may have its tells.
  std::vector<std::string> moving_receivers = {};
  // For a whole tree: it has started in an outage of the database, and has yet to read its row.
  bool has_unread_row = false;

  // Returns an upper bound of their size in a request.
  std::size_t bytes() const {
    constexpr std::size_t kFraming = 16;
    std::size_t sum = suspension.size();
    for (const MovingTimer& timer : timers) sum += timer.bytes();
    for (const MovingTimer& schedule : schedules) sum += schedule.bytes();
    for (const MovingWatch& watch : watches)
      sum += kFraming + watch.name.size() + watch.actor.size();
    for (const std::string& topic : topics) sum += kFraming + topic.size();
    for (const std::string& path : moving_receivers) sum += kFraming + path.size();
    return sum;
  }
};

namespace internal {

// An internal message that takes the timers of a grain to its next activation, on another node.
struct MovedTimers {
  static constexpr bool kControl = true;

  std::vector<MovingTimer> timers = {};
};

}  // namespace internal

// Describes one descendant of a top-level actor that is moving to another node.
struct Descendant {
  // The limits of one tree. A node refuses a tree that exceeds them.
  static constexpr std::size_t kMaxCount = 100'000;
  static constexpr std::size_t kMaxDepth = 100;

  // Begins with the name of the top-level actor, as in "orders/inventory".
  std::string path;
  std::string kind;
  // Set if it was spawned from outside, so that the runtime starts it again. The encoding is that
  // of remote/child_options.h.
  std::optional<std::string> options = {};
  std::optional<std::string> snapshot = {};
  Belongings belongings = {};

  // Returns an upper bound of its size in a request.
  std::size_t bytes() const {
    constexpr std::size_t kFraming = 32;
    return kFraming + path.size() + kind.size() + (options ? options->size() : 0) +
           (snapshot ? snapshot->size() : 0) + belongings.bytes();
  }
};

// Returns true if `path` consists of valid names, and is below the actor `top` by at most
// Descendant::kMaxDepth levels.
inline bool is_descendant_path(std::string_view path, std::string_view top) {
  if (!path.starts_with(top)) return false;
  path.remove_prefix(top.size());
  for (std::size_t depth = 0; depth < Descendant::kMaxDepth && path.starts_with('/'); ++depth) {
    const std::string_view name = path.substr(1, path.find('/', 1) - 1);
    if (!names::check_user_actor(name)) return false;
    path.remove_prefix(1 + name.size());
    if (path.empty()) return true;
  }
  return false;
}

// Describes a top-level actor and its descendants that are about to move to another node. The
// runtime passes this description to the callback TreeMove::review, which can still refuse the
// move. At that point, the actors have no handlers in progress, but have not stopped yet.
struct MovingTree {
  // The top-level actor, and the size of its snapshot.
  std::string name;
  std::size_t snapshot_bytes = 0;
  // Parents precede their children.
  std::vector<Descendant> descendants = {};
  // What cannot move to any node.
  std::vector<Loss> losses = {};
  // Of the top-level actor.
  Belongings belongings = {};
};

// The state of a top-level actor and its descendants, as it is kept in the database.
struct SavedTree {
  std::optional<std::string> snapshot = {};
  std::vector<Descendant> descendants = {};
  // Of the top-level actor.
  Belongings belongings = {};
};

}  // namespace goakt
