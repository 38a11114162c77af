#include "goakt/durable/storage/sqlite/internal/transactions.h"

#include "goakt/base/async/poll_loop.h"

#include <chrono>

namespace goakt::storage::sqlite {

// A checkpoint holds up the writers while it waits for a reader, so each attempt is short.
Status Transactions::empty_log() {
  constexpr std::chrono::milliseconds kAttempt(100);
  const TimePoint deadline = deadline_of(store_.options);
  PollLoop attempts(kAttempt, store_.options.timeout);
  do {
    WriterQueue::Place place(store_.writers);
    if (!place.wait_for_turn(deadline)) break;
    file_.database().set_deadline(SystemClock::instance().now() + kAttempt);
    const bool is_busy = file_.database().number("PRAGMA wal_checkpoint(TRUNCATE)") != 0;
    GOAKT_CHECK(file_.database().finish());
    if (!is_busy) return {};
  } while (attempts.pause());
  return fail(ErrorCode::state_unavailable,
              store_.path +
                  ": the erased rows remain in the file while another connection, such as that "
                  "of a backup, uses them");
}

}  // namespace goakt::storage::sqlite
