#pragma once

#include "goakt/base/clock.h"
#include "goakt/base/export.h"
#include "goakt/base/metrics/outcomes.h"
#include "goakt/cluster/records/kind.h"

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

namespace goakt::records {

// The states of a roll; see roll::advance(). The numbers are stored.
enum class RollState : std::uint8_t {
  none,
  // One node after the other goes through these.
  checking,
  draining,
  drained,
  running,
  restarting,
  settling,
  watching,
  verifying,
  // The new version has been rejected.
  rejecting,
  taking_back,
  undoing,
  returning,
  // The roll waits for another run.
  paused,
  stopped,
  // It has ended.
  finished,
  undone,
  cancelled,
};

// The state as the admin API writes it: "taking-back".
GOAKT_INTERNAL_API std::string_view to_string(RollState state);

// How far a roll has come with one node. The numbers are stored.
enum class NodeProgress : std::uint8_t {
  pending,
  attempted,  // its command was begun, but is not known to have succeeded
  commanded,  // its command has succeeded
  restarted,  // its new process is known
  done,
  undone,
};

struct RolledNode {
  std::string name = {};
  std::string host = {};
  NodeProgress progress = NodeProgress::pending;
  // Of the process that the roll has last drained, given a command, or accepted as the new one. It
  // is written as in the admin API, so later times are greater texts.
  std::string birthdate = {};
  // The drain of that process is the roll's own.
  bool is_held = false;
  // The roll has tried to take its work back.
  bool is_taken_back = false;

  bool operator==(const RolledNode&) const = default;
};

// Why a roll, or one of its commands, has failed. The code is empty if it has not.
struct RollFailure {
  std::string code = {};
  std::string detail = {};
  std::string hint = {};

  bool operator==(const RollFailure&) const = default;
};

// What a roll remembers about one kind.
struct KindTrial {
  // The counts of the two versions when the roll began to watch the current node.
  OutcomeCounts old_mark = {};
  OutcomeCounts new_mark = {};
  // The new version has handled messages, and was not worse.
  bool has_passed = false;
  // Handlers of the old version have been seen to hang.
  bool is_slow = false;

  bool operator==(const KindTrial&) const = default;
};

// The database at the beginning of a roll.
struct OldStore {
  // Of the types that the old version can store, and of their fields. They are sorted.
  std::vector<std::uint32_t> digests = {};
  std::int64_t last_event = 0;

  bool operator==(const OldStore&) const = default;
};

// The latest rolling restart of a cluster.
struct Roll {
  // There is at most one, under this key.
  static constexpr const char* kKey = "roll";

  RollState state = RollState::none;
  // In the order of their restarts.
  std::vector<RolledNode> nodes = {};
  // The name of the one that the state is about.
  std::string node = {};
  // The run of a client that may take the next step.
  std::string run = {};
  // Identifies the command, whose text may contain secrets.
  std::string command_hash = {};
  // The number of members that the cluster must keep.
  std::uint32_t members = 0;
  // Until then, a command whose end is unknown may restart the node.
  WallTime command_deadline = {};

  // As an operation.
  std::string id = {};
  std::string by = {};
  WallTime started = {};

  // Counts the changes of the state, so that a client's report refers to one command.
  std::uint64_t turn = 0;
  WallTime since = {};
  // When the current watch has begun.
  WallTime watched_since = {};

  bool has_shared = false;
  std::map<std::string, KindTrial> kinds = {};
  // Why the new version was rejected, or an empty text.
  std::string rejection = {};
  // What could not be taken back.
  std::vector<std::string> rest = {};
  // Why it is stopped.
  RollFailure failure = {};
  // How many nodes have passed their watch, even if they have been undone since.
  std::uint32_t passed = 0;
  OldStore old_store = {};

  bool is_unfinished() const { return state != RollState::none && state < RollState::finished; }

  bool operator==(const Roll&) const = default;
};

GOAKT_INTERNAL_API extern const Kind<Roll> kRolls;

// Returns 0 unless a verdict on the version of that node is outstanding, or has rejected it. The
// number changes with each verdict that lets the roll go on.
GOAKT_INTERNAL_API std::uint64_t probation_in(const Roll& roll, const RolledNode& node);
// Returns the names of the updated nodes until the first of them has passed, and after a rejection.
GOAKT_INTERNAL_API std::vector<std::string> unproven_nodes(const Roll& roll);

}  // namespace goakt::records
