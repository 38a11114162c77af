#include "goakt/cluster/records/saver.h"

#include "goakt/base/async/completion.h"

#include <chrono>

namespace goakt::records {

namespace {

constexpr std::chrono::seconds kSaverRetryDelay{1};
constexpr std::chrono::seconds kSaverFlushTimeout{2};

}  // namespace

void Saver::wake(Callback<void> on_attempted) {
  strand_->after(Duration::zero(), [this, done = std::move(on_attempted)] {
    waiting_.push_back(done);
    if (!is_saving_) strand_->start(save());
  });
}

void Saver::flush() {
  Completion<>::of([this](Callback<void> done) {
    wake(std::move(done));
  })->wait_for(kSaverFlushTimeout);
}

coro::Task<> Saver::save() {
  is_saving_ = true;
  bool has_failed = false;
  while (!waiting_.empty()) {
    std::vector<Callback<void>> served;
    served.swap(waiting_);
    auto changing = records_.change(fill_);
    const Result<bool> changed = co_await changing;
    has_failed = !changed;
    if (changed) on_saved_();
    for (const Callback<void>& done : served)
      if (done) done(Status());
  }
  is_saving_ = false;
  if (!has_failed || std::exchange(is_retry_due_, true)) co_return;
  co_await strand_->sleep(kSaverRetryDelay);
  is_retry_due_ = false;
  wake();
}

}  // namespace goakt::records
