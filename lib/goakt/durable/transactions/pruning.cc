#include "goakt/durable/transactions/pruning.h"

#include "goakt/actor/grains/grain_access.h"
#include "goakt/actor/internal/system.h"
#include "goakt/base/grain_id.h"
#include "goakt/durable/durable.h"
#include "goakt/durable/storage/repair.h"
#include "goakt/durable/storage/storage_client.h"
#include "goakt/durable/transactions/state_access.h"

#include <array>
#include <atomic>
#include <cstddef>
#include <functional>
#include <memory>
#include <utility>
#include <vector>

namespace goakt::internal {

namespace {

// Removes the empty database rows that inactive grains have left behind, for one page of rows. It
// lists the rows, checks whether the grain of each row is active, and deletes the unused rows.
class PagePruner : public std::enable_shared_from_this<PagePruner> {
 public:
  PagePruner(ActorSystem& system, Duration min_age, Callback<PrunedPage> done)
      : system_(System::of(system)),
        client_(*state_client(system)),
        min_age_(min_age),
        done_(std::move(done)) {}

  void list(std::string after) {
    const auto request = [self = shared_from_this(),
                          after = std::move(after)](storage::Connection& database) -> Status {
      GOAKT_TRY(self->rows_, database.list_empty_rows(after, kRows));
      return {};
    };
    client_.run_for_node(request, [self = shared_from_this()](Status listed) {
      if (!listed) return self->done_(unexpected(std::move(listed).error()));
      self->look_up_all();
    });
  }

 private:
  static constexpr std::size_t kRows = 250;

  void look_up_all() {
    if (rows_.empty()) return done_(PrunedPage());
    open_lookups_ = rows_.size();
    for (std::size_t i = 0; i < rows_.size(); ++i)
      find_use(rows_[i], [self = shared_from_this(), i](Result<bool> is_used) {
        self->is_unused_[i] = is_used.has_value() && !*is_used;
        if (--self->open_lookups_ == 0) self->remove_unused();
      });
  }

  void find_use(const storage::EmptyRow& row, Callback<bool> done) const {
    const GrainId grain(row.id);
    // These rows belong to no grain, and there are few of them.
    const bool is_permanent = grain.kind() == kOutboxKind;
    // A paused node may be cut off from the members that have the grains.
    const bool can_tell = system_.running() && !system_.pause.has_begun();
    if (is_permanent || !can_tell || row.age < min_age_) return done(true);
    if (!grain.validate()) return done(false);
    if (GrainAccess(*system_.facade).find(grain)) return done(true);
    if (!system_.ports.grains) return done(false);
    system_.ports.grains->is_active(grain, std::move(done));
  }

  void remove_unused() {
    std::vector<storage::EmptyRow> unused;
    for (std::size_t i = 0; i < rows_.size(); ++i)
      if (is_unused_[i]) unused.push_back(rows_[i]);
    if (unused.empty()) return finish({});
    const auto request = [self = shared_from_this(),
                          unused = std::move(unused)](storage::Connection& database) -> Status {
      GOAKT_TRY(self->removed_, storage::remove_empty_rows(database, unused));
      return {};
    };
    client_.run_for_node(request, std::bind_front(&PagePruner::finish, shared_from_this()));
  }

  void finish(Status outcome) {
    if (!outcome) return done_(unexpected(std::move(outcome).error()));
    done_(PrunedPage{removed_, std::ssize(rows_) - removed_,
                     rows_.size() == kRows ? rows_.back().id : ""});
  }

  System& system_;
  storage::Client& client_;
  const Duration min_age_;
  const Callback<PrunedPage> done_;
  std::vector<storage::EmptyRow> rows_;
  std::array<bool, kRows> is_unused_{};  // Each lookup writes its own element.
  std::atomic<std::size_t> open_lookups_{0};
  std::int64_t removed_ = 0;
};

// After an error, the next round begins again.
void prune_later(ActorSystem& system, const std::string& after) {
  const Duration delay = after.empty() ? Duration(kPruneInterval) : storage::Client::kPollInterval;
  System::of(system).timers.after(delay, [&system, after] {
    prune_page(system, after, kPruneInterval, [&system](Result<PrunedPage> page) {
      prune_later(system, page ? page->last_id : "");
    });
  });
}

void expire_failures_after(ActorSystem& system, Duration delay) {
  System::of(system).timers.after(delay, [&system] {
    storage::Client& client = *state_client(system);
    if (client.is_standby()) return expire_failures_after(system, kPruneInterval);
    const auto has_more = std::make_shared<bool>(false);
    const auto request = [has_more](storage::Connection& database) -> Status {
      GOAKT_TRY(const std::int64_t removed, database.expire_failures());
      *has_more = removed == storage::kMaxExpiredFailures;
      return {};
    };
    client.run_for_node(request, [&system, has_more](const Status&) {
      expire_failures_after(system,
                            *has_more ? Duration(storage::Client::kPollInterval) : kPruneInterval);
    });
  });
}

}  // namespace

void prune_page(ActorSystem& system, std::string after, Duration min_age,
                Callback<PrunedPage> done) {
  std::make_shared<PagePruner>(system, min_age, std::move(done))->list(std::move(after));
}

void prune_regularly(ActorSystem& system) {
  prune_later(system, {});
  expire_failures_after(system, kPruneInterval);
}

}  // namespace goakt::internal
