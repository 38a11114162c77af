#include "goakt/cluster/placement/io/move_journal.h"

#include "goakt/cluster/placement/io/placement_service.h"
#include "goakt/cluster/timing.h"

#include <algorithm>
#include <map>
#include <utility>

namespace goakt::cluster {

namespace {

// Keeps an entry below 128 KiB.
constexpr std::ptrdiff_t kActorsPerJournalEntry = 256;

std::string journal_key(const std::string& operation_id, std::size_t number) {
  return "goaktd.operations::" + operation_id + "/" + std::to_string(number);
}

}  // namespace

MoveJournal::MoveJournal(const PlacementService& placement, std::string operation_id,
                         JournalHeader header)
    : placement_(placement), operation_id_(std::move(operation_id)), header_(std::move(header)) {}

coro::Task<> MoveJournal::add_plan(const Plan& plan) {
  for (const auto* list : {&plan.moves, &plan.blocked, &plan.staying})
    for (const PlannedMove& move : *list)
      if (planned_.insert(move.name).second) unwritten_.push_back({move.name, move.from, {}, {}});
  co_await flush();
}

coro::Task<> MoveJournal::add_moves(const MoveBatch& batch, const std::vector<Status>& results) {
  for (std::size_t i = 0; i < batch.names.size(); ++i)
    if (results.at(i)) unwritten_.push_back({batch.names[i], batch.from, batch.to, {}});
  co_await flush();
}

coro::Task<> MoveJournal::flush() {
  const auto store = placement_.store();
  while (store && !unwritten_.empty()) {
    const auto end = unwritten_.begin() + std::min(std::ssize(unwritten_), kActorsPerJournalEntry);
    const JournalEntry entry{header_, {unwritten_.begin(), end}};
    auto write = store->create_expiring(journal_key(operation_id_, versions_.size()),
                                        entry.encode(), kJournalTtl);
    const auto written = co_await write;
    if (!written) co_return;
    versions_.push_back(written->entry.version);
    // Otherwise, an earlier write has taken this number although it timed out.
    if (written->applied) unwritten_.erase(unwritten_.begin(), end);
  }
}

coro::Task<> MoveJournal::remove() {
  const auto store = placement_.store();
  // Entry 0 is removed first, so that a reader does not take the rest for a journal.
  for (std::size_t number = 0; store && number < versions_.size(); ++number) {
    const std::string key = journal_key(operation_id_, number);
    auto removal = store->remove(key, versions_[number]);
    const auto removed = co_await removal;
    if (!removed) co_return;
  }
}

coro::Task<Result<std::optional<MoveJournal::Contents>>> MoveJournal::read(
    const PlacementService& placement, const std::string& operation_id) {
  const auto store = placement.store();
  if (!store) co_return fail(ErrorCode::system_shutting_down);
  Contents contents;
  std::map<std::string, PlannedMove> latest;
  for (std::size_t number = 0;; ++number) {
    const std::string key = journal_key(operation_id, number);
    GOAKT_CO_TRY(const auto stored, co_await store->get(key));
    const auto entry = stored ? JournalEntry::decode(stored->value) : std::nullopt;
    if (!entry) break;
    contents.header = entry->header;
    for (const PlannedMove& actor : entry->actors) latest[actor.name] = actor;
  }
  if (latest.empty()) co_return std::optional<Contents>();
  for (auto& named : latest) {
    PlannedMove& actor = named.second;
    const bool has_moved = !actor.to.empty();
    actor.reason = has_moved ? "it moved before the operation was interrupted"
                             : "the operation was interrupted";
    contents.outcomes.push_back(
        {has_moved ? MoveOutcome::Kind::moved : MoveOutcome::Kind::unattempted, std::move(actor)});
  }
  co_return std::optional(std::move(contents));
}

}  // namespace goakt::cluster
