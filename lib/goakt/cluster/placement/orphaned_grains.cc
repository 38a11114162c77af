#include "goakt/cluster/placement/orphaned_grains.h"

#include "goakt/cluster/go/go_records.h"
#include "goakt/cluster/store/keys.h"
#include "goakt/cluster/store/owner_label.h"
#include "goakt/cluster/timing.h"

#include <algorithm>
#include <chrono>
#include <optional>
#include <string>
#include <utility>

namespace goakt::cluster {

OrphanedGrains::OrphanedGrains(Store& store, Members members,
                               std::function<void(const GrainId&)> activate)
    : store_(store), members_(std::move(members)), activate_(std::move(activate)) {}

void OrphanedGrains::update(std::vector<NodeSession> sessions, bool has_go_nodes) {
  has_go_nodes_ = has_go_nodes;
  set_sessions(std::move(sessions));
  for (Watched& one : watched_) {
    const OwnerState before = std::exchange(one.state, state_of(one.owner));
    if (one.state != before && needs_successor(one.state)) is_due_ = true;
  }
  std::erase_if(watched_, [](const Watched& one) { return one.state == OwnerState::gone; });
  coro::Strand& strand = coro::Strand::current();
  if (is_running_) return;
  if (strand.now() >= next_) is_due_ = true;
  if (is_due_) strand.start(run());
}

void OrphanedGrains::set_sessions(std::vector<NodeSession> sessions) {
  sessions_ = std::move(sessions);
  owners_.update(sessions_, members_(), coro::Strand::current().now());
  for (const NodeSession& session : sessions_) watch(session);
}

bool OrphanedGrains::is_in_grace_period() const {
  return std::ranges::count(watched_, OwnerState::in_grace, &Watched::state) != 0;
}

OwnerState OrphanedGrains::state_of(const NodeSession& owner) {
  return !owner.is_goaktd() && has_go_nodes_ ? OwnerState::alive : owners_.state_of(owner);
}

void OrphanedGrains::watch(const NodeSession& owner) {
  const auto is_owner = [&](const Watched& one) { return one.owner.is_same_process(owner); };
  if (std::ranges::none_of(watched_, is_owner)) watched_.push_back({owner, state_of(owner)});
}

bool OrphanedGrains::awaits_claim(const StoreEntry& entry, const ActorRecord& record,
                                  Sweep& found) const {
  // The leftovers cause that claim themselves, unless the activation fails.
  constexpr Duration kLeftoversLifetime = std::chrono::minutes(1);
  const auto is_its_node = [&](const NodeSession& one) {
    return one.is_same_process(record.owner);
  };
  if (!record.has_leftovers || std::ranges::none_of(sessions_, is_its_node)) return false;
  const TimePoint now = coro::Strand::current().now();
  const std::pair key(entry.key, entry.version);
  const auto earlier = with_leftovers_.find(key);
  const TimePoint since = earlier != with_leftovers_.end() ? earlier->second : now;
  found.with_leftovers.emplace(key, since);
  return now < since + kLeftoversLifetime;
}

coro::Task<> OrphanedGrains::run() {
  is_running_ = true;
  while (std::exchange(is_due_, false)) {
    const auto in_vain = co_await sweep();
    next_ = coro::Strand::current().now();
    if (!in_vain) break;  // The next update tries again.
    // Beside Go nodes, the relocator reads all grains anyway, and has intervals to match.
    if (!has_go_nodes_) next_ += kIdleTimePerRecord * static_cast<std::ptrdiff_t>(*in_vain);
  }
  is_running_ = false;
}

coro::Task<Result<std::size_t>> OrphanedGrains::sweep() {
  Sweep found{labels_of(sessions_)};
  const std::size_t partitions = std::max<std::size_t>(store_.partitioning().count, 1);
  // The sweep skips partitions that it cannot read. Their number is limited, because each failure
  // may take a whole timeout.
  constexpr int kMaxFailures = 8;
  Status status;
  int failures = 0;
  for (std::size_t partition = 0; partition < partitions && failures < kMaxFailures; ++partition) {
    Status read = co_await read_partition(partition, found);
    if (read) continue;
    status = std::move(read);
    ++failures;
  }
  with_leftovers_ = std::move(found.with_leftovers);
  // Last, because this takes long if the node had many grains.
  GOAKT_CO_CHECK(co_await remove(std::move(found.removals)));
  GOAKT_CO_CHECK(std::move(status));
  co_return found.in_vain;
}

coro::Task<Status> OrphanedGrains::read_partition(std::size_t partition, Sweep& found) {
  StoreScan request{std::string(kGrainPrefix), found.live, partition};
  for (;;) {
    GOAKT_CO_TRY(const StorePage page, co_await store_.scan(request));
    GOAKT_CO_CHECK(co_await examine(page, found));
    if (!page.has_more) co_return Status();
    request.after = page.entries.back().key;
  }
}

coro::Task<Status> OrphanedGrains::examine(const StorePage& page, Sweep& found) {
  std::vector<GrainId> eager;
  Removals eager_of_go;
  bool are_sessions_read = false;
  for (const StoreEntry& entry : page.entries) {
    const OwnerLabel label = label_of_record(entry.key, entry.value);
    std::optional<ActorRecord> record;
    if (!std::ranges::binary_search(found.live, label)) record = ActorRecord::decode(entry.value);
    if (record && record->is_grain() && !found.states.contains(label)) {
      // After the page, because the owner's session may have begun just before.
      if (!std::exchange(are_sessions_read, true)) {
        GOAKT_CO_TRY(const auto sessions, co_await store_.list(kSessionPrefix));
        set_sessions(sessions_in(sessions));
      }
      found.states[label] = state_of(record->owner);
      if (found.states[label] != OwnerState::gone) watch(record->owner);
    }
    const OwnerState state =
        record && record->is_grain() ? found.states.at(label) : OwnerState::alive;
    if (!needs_successor(state) || (state == OwnerState::cut_off && !record->is_eager)) {
      ++found.in_vain;
    } else if (!record->is_eager) {
      if (!awaits_claim(entry, *record, found))
        found.removals.push_back({.key = entry.key, .version = entry.version});
    } else {
      // The record of an eager grain remains until its claim replaces it, so that it is not
      // forgotten. No claim replaces that of a Go node, however.
      eager.push_back(*GrainId::from_path(record->name()));
      if (!record->owner.is_goaktd())
        eager_of_go.push_back({.key = entry.key, .version = entry.version});
    }
  }
  if (eager.empty()) co_return Status();
  GOAKT_CO_CHECK(co_await remove(std::move(eager_of_go)));
  coro::Strand::current().output(
      [activate = activate_, eager] { std::ranges::for_each(eager, activate); });
  co_return Status();
}

coro::Task<Status> OrphanedGrains::remove(Removals removals) {
  constexpr std::size_t kRemovalsAtOnce = 256;
  while (!removals.empty()) {
    const std::size_t rest = removals.size() - std::min(removals.size(), kRemovalsAtOnce);
    Removals some(removals.begin() + static_cast<std::ptrdiff_t>(rest), removals.end());
    removals.resize(rest);
    GOAKT_CO_CHECK(co_await write_changes(store_, std::move(some)));
  }
  co_return Status();
}

}  // namespace goakt::cluster
