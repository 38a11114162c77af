#pragma once

#include "goakt/base/clock.h"
#include "goakt/base/result.h"

#include <array>
#include <string>
#include <string_view>

namespace goakt::storage {

class Connection;
struct Batch;

// Finds out whether the database accepts this node's writes. A database that responds may still
// refuse writes, for example because its disk is full or the node has lost a privilege. Not
// thread-safe.
//
// When the database requests of grains keep failing, this class asks its owner to make a trial
// write to a dedicated row. The node concludes that writes are refused only if such trials fail, so
// a single failing grain cannot take its node out of service. The trials are repeated until one
// succeeds. The node thus detects that writes work again even if all of its grains have moved away.
class WriteCheck {
 public:
  // All nodes use this row, so interrupted trials leave at most one. No grain can have this id,
  // and the row never has a state, so no list or count of states includes it.
  static constexpr std::string_view kTrialId = "(trial)/write";

  // Loads or saves that have been refused for `timeout` cause a trial.
  explicit WriteCheck(Duration timeout) : timeout_(timeout) {}

  // Creates and removes the row of an actor that does not exist. Blocks.
  static Status try_write(Connection& connection);

  // Takes each batch that has been executed.
  void record(const Batch& batch, TimePoint now);

  // Makes a trial due.
  void suspect() { is_suspected_ = true; }

  // Forgets all failures, because a write has succeeded or an outage explains them.
  void reset();

  // Returns true if a trial is due. The caller then passes the result of try_write() to
  // end_trial().
  bool begin_trial(TimePoint now);
  void end_trial(const Status& outcome);

  // Returns why the database refuses writes, or null if it is not known to.
  const std::string* refusal() const {
    return failed_trials_ == kConclusiveTrials ? &error_ : nullptr;
  }

 private:
  // A single failure may be that of a broken connection.
  static constexpr int kConclusiveTrials = 2;

  const Duration timeout_;
  // For loads and for saves, because a full disk may still have room for one of the two.
  std::array<TimePoint, 2> refused_since_{TimePoint::max(), TimePoint::max()};
  bool is_suspected_ = false;
  bool is_trying_ = false;
  int failed_trials_ = 0;
  std::string error_;  // of the last of them
};

}  // namespace goakt::storage
