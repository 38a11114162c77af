#pragma once

#include "goakt/base/async/strand.h"
#include "goakt/base/export.h"
#include "goakt/cluster/records/records.h"

#include <functional>
#include <memory>
#include <utility>
#include <vector>

namespace goakt::records {

// Stores changes in the background for code that cannot wait for the records, and tries again until
// it succeeds. Its owner keeps what is unsaved. Thread-safe.
class GOAKT_INTERNAL_API Saver {
 public:
  // `fill` writes all that is unsaved, and `on_saved` says that its last call has taken effect.
  // They are called one at a time. `records` must outlive the tasks of the executor.
  Saver(Records& records, Executor executor, Records::Change fill, std::function<void()> on_saved)
      : records_(records),
        fill_(std::move(fill)),
        on_saved_(std::move(on_saved)),
        strand_(std::make_shared<coro::Strand>(SystemClock::instance(), std::move(executor))) {}

  ~Saver() { strand_->close(); }

  Saver(const Saver&) = delete;
  Saver& operator=(const Saver&) = delete;

  // Says that something is unsaved. Never waits.
  void wake(Callback<void> on_attempted = {});
  // The same, but blocks until an attempt has ended, for two seconds at most.
  void flush();

 private:
  coro::Task<> save();

  Records& records_;
  const Records::Change fill_;
  const std::function<void()> on_saved_;
  const std::shared_ptr<coro::Strand> strand_;

  // The rest belongs to the strand.
  std::vector<Callback<void>> waiting_;
  bool is_saving_ = false;
  bool is_retry_due_ = false;
};

}  // namespace goakt::records
