#pragma once

#include "session.h"

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace goaktctl {

// A value, or why a roll does not have it.
template <class T = void>
using OrFailure = tl::expected<T, goakt::admin::CallFailure>;

// A failure that goaktctl has detected, in the form of those that nodes report.
tl::unexpected<goakt::admin::CallFailure> roll_failure(int exit, std::string_view code,
                                                       std::string_view detail,
                                                       std::string_view hint = {});

// The progress of a rolling restart (a "roll"). It names only the node that is being restarted. No
// list of the remaining nodes is needed, because nodes are restarted in a fixed order, from the
// youngest process to the oldest. The remaining nodes are thus those whose processes started before
// `birthdate`.
struct RollPosition {
  // The only node that the roll may have taken out of service.
  std::string node;
  // When the process that is to be replaced has started.
  std::string birthdate;
  // Identifies the run of goaktctl that may take the next step.
  std::string run = {};
  // Until then, a command may restart the node. In the cluster's milliseconds since 1970, or 0.
  std::int64_t command_deadline = 0;
  // Identifies --exec, whose text may contain secrets.
  std::string command_hash = {};
  // The number of members that the cluster must keep.
  std::size_t members = 0;

  bool operator==(const RollPosition&) const = default;
};

// Loads and stores the progress (RollPosition) of an unfinished rolling restart. The progress is
// kept in the cluster, and every change is a compare-and-set, so two runs of goaktctl cannot both
// advance it.
class RollRecord {
 public:
  explicit RollRecord(Session& session) : session_(session) {}

  // What this run has last loaded or stored; nothing if there is no roll.
  const std::optional<RollPosition>& position() const { return position_; }

  [[nodiscard]] OrFailure<> load();
  // Fails with Exit::conflict if the cluster no longer has position().
  [[nodiscard]] OrFailure<> verify();
  // Replaces position(), under the same condition. It may be repeated after any other failure.
  [[nodiscard]] OrFailure<> store(const std::optional<RollPosition>& next);

 private:
  OrFailure<std::optional<RollPosition>> read();

  Session& session_;
  std::optional<RollPosition> position_;
  std::uint64_t revision_ = 0;  // of the record, as last read or stored
};

}  // namespace goaktctl
