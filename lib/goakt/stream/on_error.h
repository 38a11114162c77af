#pragma once

#include "goakt/actor/task.h"
#include "goakt/base/clock.h"
#include "goakt/base/export.h"
#include "goakt/base/result.h"

#include <chrono>
#include <cstdint>

namespace goakt {

class ReceiveContext;

// The policy that decides what Stream::map and Stream::map_async do when the user's function
// returns an error, such as ending the stream or skipping the element. It does not apply to
// exceptions, or to a failure of the input stream. Value type.
class GOAKT_API OnError {
 public:
  // Ends the stream with the error.
  static OnError fail() { return {}; }

  // Makes a dead letter of the element, and continues with the next one.
  static OnError skip() { return fail().then_skip(); }

  // Calls the function again, at most `retries` times for each element, and then fails. The delay
  // begins at `initial` and doubles up to `max`, as for the restarts of a supervisor.
  static OnError retry(unsigned retries, Timespan initial = std::chrono::milliseconds(100),
                       Timespan max = std::chrono::seconds(10));

  // Skips the element instead of failing when the retries are used up.
  OnError then_skip() const;

  // What an operator does next with its element.
  enum class Verdict : std::uint8_t { fail, skip, retry };

  // For operators: decides after that many failed calls, and waits for the delay of a retry.
  Task<Result<Verdict>> after(unsigned failures, ReceiveContext& ctx) const;

 private:
  OnError() = default;

  unsigned retries_ = 0;
  Duration initial_{};
  Duration max_{};
  bool skips_ = false;
};

}  // namespace goakt
