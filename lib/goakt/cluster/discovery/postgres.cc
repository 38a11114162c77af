#include "goakt/cluster/discovery/postgres.h"

#include <utility>

namespace goakt::discovery {

class NodeTable::Reader final : public Provider {
 public:
  explicit Reader(std::shared_ptr<NodeTable> table) : table_(std::move(table)) {}

  std::string_view name() const override { return "postgres"; }

  Status publish(Duration) override { return {}; }

  Result<std::vector<std::string>> find(Duration timeout) override {
    // Repeating an error would only make the caller back off, and miss the return of the database.
    if (!found_ || !found_->error.empty()) wait_for_change(timeout);
    MutexLock lock(table_->mutex_);
    found_ = table_->reading_;
    if (!found_) return fail(ErrorCode::request_timeout, "the database has not responded yet");
    if (!found_->error.empty()) return fail(ErrorCode::unreachable, found_->error);
    return found_->addresses;
  }

  void wait_for_change(Duration timeout) override {
    MutexLock lock(table_->mutex_);
    table_->changed_.wait_for(lock, timeout, [this]() GOAKT_REQUIRES(table_->mutex_) {
      return is_cancelled_ || table_->reading_ != found_;
    });
  }

  Status remove(Duration) override { return {}; }

  // The database is checked with the settings state.*.
  Status check(Duration) override { return {}; }

  void cancel() override {
    MutexLock lock(table_->mutex_);
    is_cancelled_ = true;
    table_->changed_.notify_all();
  }

 private:
  const std::shared_ptr<NodeTable> table_;
  std::optional<Reading> found_;
  bool is_cancelled_ = false;  // guarded by the mutex of the table
};

void NodeTable::set(Reading reading) {
  MutexLock lock(mutex_);
  if (reading_ == reading) return;
  reading_ = std::move(reading);
  changed_.notify_all();
}

std::unique_ptr<Provider> NodeTable::make_provider() {
  return std::make_unique<Reader>(shared_from_this());
}

}  // namespace goakt::discovery
