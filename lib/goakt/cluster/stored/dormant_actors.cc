// How the stored actors of processes that have ended come to run again.

#include "goakt/actor/ports/prepared_spawn.h"
#include "goakt/actor/ports/remote.h"
#include "goakt/actor/system.h"
#include "goakt/cluster/store/keys.h"
#include "goakt/cluster/store/store.h"
#include "goakt/cluster/stored/await.h"
#include "goakt/cluster/stored/stored_actors.h"
#include "goakt/cluster/timing.h"

#include <chrono>
#include <utility>

namespace goakt::cluster {

using storage::StoredRow;

// There may be no coordinator until further members have started.
constexpr Duration kOfferWait = std::chrono::seconds(10);

// In a new cluster, even the first spawns need not look for their rows.
coro::Task<> StoredActors::probe() {
  storage::StoredListing any;
  any.limit = 1;
  auto listing = table_->list(any);
  const auto rows = co_await listing;
  if (rows && rows->empty()) is_complete_ = true;
}

void StoredActors::start() {
  if (!is_open_) return;
  has_started_ = true;
  if (deps_.registry == nullptr) return restore();
  deps_.on_request();
}

// -- In a cluster

void StoredActors::await_offer() {
  if (is_complete() || deps_.registry == nullptr || !deps_.health()) return;
  static_cast<void>(await<void>([this] { return poll_offer(); }, kOfferWait));
}

coro::Task<Status> StoredActors::poll_offer() {
  const TimePoint deadline = strand_->now() + kOfferWait;
  const std::string key(kOfferedKey);
  // Nobody offers the rows of a database that cannot be read, such as a copy.
  storage::StoredListing any;
  any.limit = 1;
  auto listing = table_->list(any);
  GOAKT_CO_TRY(const std::vector<StoredRow> rows, co_await listing);
  while (!rows.empty() && !is_complete_ && strand_->now() < deadline) {
    GOAKT_CO_TRY(const auto marker, co_await deps_.store->get(key));
    if (marker) break;
    co_await strand_->sleep(kUnsettledRelocatorInterval);
  }
  co_return Status();
}

std::optional<ActorRecord> StoredActors::offered_record(const StoredRow& row) {
  auto record = ActorRecord::decode(row.record);
  const auto owner = NodeSession::parse(row.owner);
  if (!record || !owner || !record->relocatable) return std::nullopt;
  record->address = record->address.with_incarnation(kOffered);
  record->owner = *owner;
  record->takeovers = {};
  return record;
}

void StoredActors::request_offer() {
  ++offer_requests_;
  if (has_started_ && deps_.on_request) deps_.on_request();
}

Result<std::int64_t> StoredActors::adopt(const std::string& cluster) {
  if (!is_open_) return 0;
  return await<std::int64_t>([&] { return table_->adopt(cluster); }, 20 * kStoredTimeout);
}

void StoredActors::offer(std::vector<NodeSession> sessions,
                         std::unordered_set<std::string> registered, Callback<std::size_t> done) {
  std::vector<std::string> live{owner_of(deps_.self)};
  for (NodeSession& session : sessions) live.push_back(owner_of(std::move(session)));
  strand_->serve<std::size_t>(std::move(done),
                              [&] { return offer_rows(std::move(live), std::move(registered)); });
}

coro::Task<Result<std::size_t>> StoredActors::offer_rows(
    std::vector<std::string> live, std::unordered_set<std::string> registered) {
  storage::StoredListing next{std::string(), StoredTable::kMaxRows, std::move(live)};
  std::size_t offered = 0;
  for (bool has_more = true; has_more;) {
    auto listing = table_->list(next);
    GOAKT_CO_TRY(const std::vector<StoredRow> rows, co_await listing);
    has_more = rows.size() == next.limit;
    if (has_more) next.after = rows.back().name;
    std::vector<std::string> names;
    std::vector<coro::Pending<Result<StoreWrite>>> writes;
    for (const StoredRow& row : rows) {
      if (registered.contains(row.name) || writer_->contains(row.name)) continue;
      const auto record = offered_record(row);
      if (!record) continue;
      names.push_back(row.name);
      writes.push_back(deps_.store->put(actor_key(row.name), record->encode(), Expected(0)));
    }
    for (std::size_t i = 0; i < writes.size(); ++i) {
      auto& write = writes[i];
      GOAKT_CO_TRY(const StoreWrite written, co_await write);
      const auto other = written.applied ? std::nullopt : ActorRecord::decode(written.entry.value);
      if (other && !other->owner.is_goaktd()) writer_->remove(names[i]);
      if (written.applied) ++offered;
    }
  }
  auto marking = deps_.store->put(std::string(kOfferedKey), "1", Expected(0));
  GOAKT_CO_CHECK(co_await marking);
  is_complete_ = true;
  co_return offered;
}

// -- On a standalone node

void StoredActors::restore() {
  storage::StoredListing listing{std::string(), StoredTable::kMaxRows, {owner_of(deps_.self)}};
  Status restored;
  do restored = restore_page(listing);
  while (restored && !listing.after.empty());
  if (restored) is_complete_ = true;
  // A declaration or an operator may have started some of them meanwhile.
  strand_->run([this] {
    MutexLock lock(mutex_);
    std::erase_if(waiting_, [this](const auto& one) { return writer_->contains(one.first); });
    special_names_ = expected_.size() + waiting_.size();
  });
  if (strand_->is_closed() || (restored && waiting().empty())) return;
  strand_->after(kRetryReadInterval, [this] {
    RemoteAccess(*deps_.system).tasks().run_in(ThreadPool::placement, [this] { restore(); });
  });
}

bool StoredActors::set_waiting(const std::string& name, const std::string& reason) {
  MutexLock lock(mutex_);
  const bool is_new = waiting_.insert_or_assign(name, reason).second;
  special_names_ = expected_.size() + waiting_.size();
  return is_new;
}

Status StoredActors::restore_page(storage::StoredListing& listing) {
  MutexLock restoring(restore_mutex_);
  GOAKT_TRY(const std::vector<StoredRow> rows,
            await<std::vector<StoredRow>>([&] { return table_->list(listing); }, kStoredTimeout));
  listing.after = rows.size() == listing.limit ? rows.back().name : std::string();
  std::set<std::string> untried;
  const auto on_failed = [&](const std::string& name, const Error& error) {
    set_waiting(name, error.message());
    if (untried.contains(name) && !error.is(ErrorCode::actor_already_exists))
      deps_.log.warn("a stored actor could not be started",
                     {{"actor", name}, {"reason", error.message()}});
  };
  std::vector<std::string> names;
  std::vector<PreparedSpawn> prepared;
  for (const StoredRow& row : rows) {
    const auto record = ActorRecord::decode(row.record);
    bool is_known = true;
    strand_->run([&] { is_known = writer_->contains(row.name); });
    if (!record || is_known) continue;
    if (set_waiting(row.name, "it is starting")) untried.insert(row.name);
    // The row stays, because the entry or the plugin may be missing by mistake.
    if (!record->relocatable) {
      on_failed(row.name,
                Error(ErrorCode::actor_not_found,
                      "its stored children wait until [[actors]] or code spawns it, "
                      "relocatable and without passivation; goaktctl stop discards them"));
      continue;
    }
    auto spawn = deps_.make_actor(Descendant{row.name, record->kind, record->options});
    if (!spawn) {
      on_failed(row.name, spawn.error());
      continue;
    }
    spawn->options.unique = true;
    spawn->options.relocatable = true;
    names.push_back(row.name);
    prepared.push_back(*std::move(spawn));
  }
  const auto spawned = spawn_prepared(*deps_.system, names, std::move(prepared));
  for (std::size_t i = 0; i < spawned.size(); ++i)
    if (!spawned[i]) on_failed(names[i], spawned[i].error());
  return {};
}

}  // namespace goakt::cluster
