#include "goakt/cluster/stored/stored_actors.h"

#include "goakt/actor/lookup.h"
#include "goakt/actor/ports/checkpoint.h"
#include "goakt/actor/ports/probation.h"
#include "goakt/actor/ports/remote.h"
#include "goakt/actor/ports/tree_inventory.h"
#include "goakt/actor/system.h"
#include "goakt/cluster/members/current_view.h"
#include "goakt/cluster/names/registry.h"
#include "goakt/cluster/store/keys.h"
#include "goakt/cluster/stored/await.h"
#include "goakt/remote/child_options.h"
#include "goakt/remote/wire/stored_tree.h"

#include <algorithm>
#include <chrono>
#include <utility>

namespace goakt::cluster {

namespace {

// Returns the paths of the actors of a tree whose classes save snapshots.
std::set<std::string> paths_with_snapshots(const Pid& actor) {
  std::set<std::string> paths;
  for (TreeMember& member : inventory_of(actor))
    if (member.state == StateInMove::saved) paths.insert(std::move(member.path));
  return paths;
}

}  // namespace

StoredActors& StoredActors::of(ActorSystem& system) {
  static StoredActors never_opened;
  const auto& port = RemoteAccess(system).ports().stored;
  return port ? static_cast<StoredActors&>(*port) : never_opened;
}

std::string StoredActors::owner_of(NodeSession session) {
  session.number = 0;
  return session.to_string();
}

void StoredActors::open(Dependencies dependencies) {
  deps_ = std::move(dependencies);
  strand_ = std::make_shared<coro::Strand>(RemoteAccess(*deps_.system).clock(), deps_.executor);
  table_.emplace(*strand_, std::exchange(deps_.database, {}));
  writer_.emplace(*strand_, *table_, owner_of(deps_.self), names_for_writer(), deps_.log);
  if (deps_.view != nullptr) {
    deps_.view->on_change([this] { note_members(); });
    note_members();
  }
  is_open_ = true;
  strand_->run([this] { strand_->start(probe()); });
}

void StoredActors::close() {
  if (!is_open_) return;
  strand_->close();
  // They own callbacks and connections, which must not outlive the node's stages.
  writer_.reset();
  table_.reset();
}

RowWriter::Names StoredActors::names_for_writer() {
  const auto held_record = [this](const std::string& name) {
    if (LocalActors(*deps_.system).are_actors_paused()) return std::string();
    return deps_.registry->run(&Claims::held_record, name);
  };
  return {held_record, std::bind_front(&StoredActors::is_abandoned, this),
          std::bind_front(&StoredActors::catch_up, this)};
}

coro::Task<Result<bool>> StoredActors::is_abandoned(std::string name) {
  if (deps_.store == nullptr) co_return true;
  GOAKT_CO_TRY(const auto entry, co_await deps_.store->get(actor_key(name)));
  const auto record = entry ? ActorRecord::decode(entry->value) : std::nullopt;
  co_return !record || !record->owner.is_goaktd() || record->owner.is_same_process(deps_.self) ||
      record->address.incarnation() == kOffered;
}

// -- State

bool StoredActors::has_unread_row(const std::string& name) {
  bool is_unread = false;
  if (has_stored_)
    strand_->run([&] {
      const RowWriter::Tree* const tree = writer_->find(name);
      // catch_up() lets a tree go that is about to start again from its row.
      is_unread = tree == nullptr || tree->is_unread;
    });
  return is_unread;
}

Status StoredActors::set_state(const std::string& name, const SavedTree& tree) {
  RowWriter::Tree* const row = writer_->find(name);
  if (row == nullptr) return fail(ErrorCode::relocation_in_progress, "it has left this node");
  std::string state = wire::encode_tree(tree);
  if (state.size() > kMaxStateBytes)
    return fail(ErrorCode::invalid_argument,
                "the snapshots of its tree have " + std::to_string(state.size()) +
                    " bytes, and at most " + std::to_string(kMaxStateBytes) + " are stored");
  row->state = std::move(state);
  writer_->touch(name);
  return {};
}

void StoredActors::on_roll_changed() {
  if (is_open_) strand_->after(Duration::zero(), [this] { roll_changed_.notify(*strand_); });
}

coro::Task<> StoredActors::keep_checkpoints(Pid actor, std::string name, Duration interval,
                                            std::uint64_t probation) {
  // A roll that nobody continues never has a verdict.
  constexpr Duration kMaxWaitForVerdict = std::chrono::minutes(5);
  const TimePoint end_of_wait = strand_->now() + kMaxWaitForVerdict;
  const RowWriter::Tree* const first = writer_->find(name);
  if (first == nullptr || first->actor != actor) co_return;
  const auto is_current = [&, number = first->number] {
    const RowWriter::Tree* const tree = writer_->find(name);
    return !is_saving_ && tree != nullptr && tree->number == number;
  };
  std::uint64_t saved_activity = 0;
  bool is_saved = false;
  bool has_warned = false;
  for (;;) {
    co_await strand_->sleep(interval);
    if (!is_current()) co_return;
    // A checkpoint would lack the snapshot of an actor that has failed.
    if (probation != 0 && probation_of(*deps_.system) == probation &&
        (strand_->now() < end_of_wait || awaits_verdict(*deps_.system, actor)))
      continue;
    const std::uint64_t activity = activity_of_tree(actor);
    if (is_saved && activity == saved_activity) continue;
    auto taking = strand_->call_posted<Checkpoint>(std::bind_front(take_checkpoint, actor));
    const Result<Checkpoint> taken = co_await taking;
    if (!is_current()) co_return;
    const Status stored =
        taken ? set_state(name, taken->tree) : Status(unexpected(taken.error().clone()));
    saved_activity = activity;
    is_saved = stored && !taken->is_unsettled;
    const bool has_failed = !stored && !stored.error().is(ErrorCode::relocation_in_progress);
    if (!std::exchange(has_warned, has_failed) && has_failed)
      deps_.log.warn("an actor has no new checkpoint",
                     {{"actor", name}, {"reason", stored.error().message()}});
  }
}

// The tree stops as for a move, which the stop of the system ends.
void StoredActors::save(const Pid& actor, Duration grace, const Callback<std::vector<Loss>>& done) {
  const auto moving = std::make_shared<MovingTree>();
  const auto review = [moving](const MovingTree& tree) {
    *moving = tree;
    return Status();
  };
  const auto store = [this, moving, done, name = actor.name(),
                      expected = paths_with_snapshots(actor)](const ActorSnapshot& snapshot) {
    // The other losses are known beforehand, and are reported with the drain.
    std::vector<Loss> losses = std::move(moving->losses);
    std::erase_if(losses, [&](const Loss& loss) {
      return loss.kind != Loss::Kind::state || !expected.contains(loss.what);
    });
    Status set = set_state(name, {snapshot, std::move(moving->descendants), moving->belongings});
    if (!set) return strand_->reply<std::vector<Loss>>(done, unexpected(std::move(set).error()));
    writer_->commit(name, [done, losses](Status written) {
      done(std::move(written).map([&] { return losses; }));
    });
  };
  const auto on_stopped = [this, store, done](Result<ActorSnapshot> snapshot) {
    if (!snapshot) return done(unexpected(std::move(snapshot).error()));
    strand_->after(Duration::zero(), [store, taken = *std::move(snapshot)] { store(taken); });
  };
  TreeMove how;
  how.review = review;
  how.encode_options = &remote::encode_child_options;
  how.is_last_resort = true;
  static_cast<void>(begin_move(actor, grace, on_stopped, std::move(how)));
}

coro::Task<Result<LossReport>> StoredActors::save_all(Duration grace) {
  is_saving_ = true;
  std::vector<std::string> names;
  std::vector<coro::Pending<Result<std::vector<Loss>>>> saves;
  for (const Pid& actor : writer_->actors()) {
    if (paths_with_snapshots(actor).empty()) continue;
    names.push_back(actor.name());
    saves.push_back(strand_->call_posted<std::vector<Loss>>(
        std::bind_front(&StoredActors::save, this, actor, grace)));
  }
  LossReport losses;
  for (std::size_t i = 0; i < saves.size(); ++i) {
    auto& saving = saves[i];
    const Result<std::vector<Loss>> saved = co_await saving;
    if (saved)
      for (const Loss& loss : *saved) losses.add(loss);
    else if (!saved.error().is(ErrorCode::dead))
      losses.add(
          Loss{names[i], Loss::Kind::state, "it was not stored: " + saved.error().message()});
  }
  const Status flushed = co_await writer_->flush();
  if (!flushed)
    losses.add(Loss{"", Loss::Kind::unknown,
                    "recent spawns and stops are not stored: " + flushed.error().message()});
  co_return std::move(losses);
}

LossReport StoredActors::save_and_close(Duration grace) {
  LossReport losses;
  if (has_stored_ && deps_.system->is_running()) {
    Status possible = deps_.health();
    // Other nodes may run these actors by now.
    if (LocalActors(*deps_.system).are_actors_paused())
      possible = fail(ErrorCode::cluster_quorum, "its actors are paused");
    if (possible)
      possible =
          await<LossReport>([&] { return save_all(grace); },
                            std::min<Duration>(grace, std::chrono::hours(24)) + 4 * kStoredTimeout)
              .map([&](LossReport report) { losses = std::move(report); });
    if (!possible)
      deps_.log.warn("the node stops without storing the state of its actors",
                     {{"reason", possible.error().message()}});
    else if (!losses.empty())
      deps_.log.warn("the node could not store everything", {{"losses", losses.describe()}});
  }
  close();
  return losses;
}

std::unordered_set<std::string> StoredActors::names() const {
  std::unordered_set<std::string> stored;
  if (!has_stored_ || !deps_.health() || LocalActors(*deps_.system).are_actors_paused())
    return stored;
  strand_->run([&] {
    for (const Pid& actor : writer_->actors()) stored.insert(actor.name());
  });
  return stored;
}

bool StoredActors::saves_snapshots(const Pid& actor) const {
  bool is_stored = false;
  if (has_stored_ && deps_.health())
    strand_->run([&] { is_stored = writer_->contains(actor.name()); });
  return is_stored && !paths_with_snapshots(actor).empty();
}

// -- For operators

std::shared_ptr<void> StoredActors::expect(const std::string& name) {
  if (!is_open_ || deps_.registry != nullptr) return nullptr;
  MutexLock lock(mutex_);
  const auto entry = expected_.insert(name);
  special_names_ = expected_.size() + waiting_.size();
  return std::shared_ptr<void>(nullptr, [this, entry](void*) {
    MutexLock ending(mutex_);
    expected_.erase(entry);
    special_names_ = expected_.size() + waiting_.size();
  });
}

void StoredActors::commit(std::string_view path, Callback<void> done) {
  if (!has_stored_) return done({});
  if (!strand_->run([&] { writer_->commit(std::string(top_level_path(path)), done); }))
    done(fail(ErrorCode::system_shutting_down));
}

Status StoredActors::commit(std::string_view path) {
  if (!has_stored_) return {};
  const auto written =
      Completion<>::of([&](Callback<void> done) { commit(path, std::move(done)); });
  return await_result(*deps_.system, *written, kStoredTimeout);
}

void StoredActors::remove_soon(const std::string& name) {
  if (!is_open_) return;
  has_stored_ = true;
  strand_->run([&] { writer_->remove(name); });
}

Status StoredActors::remove(const std::string& name) {
  if (!is_open_) return {};
  MutexLock restoring(restore_mutex_);
  has_stored_ = true;
  strand_->run([&] {
    if (writer_->find(name) == nullptr) writer_->remove(name);
  });
  GOAKT_CHECK(commit(name));
  MutexLock lock(mutex_);
  waiting_.erase(name);
  special_names_ = expected_.size() + waiting_.size();
  return {};
}

std::map<std::string, std::string> StoredActors::waiting() const {
  MutexLock lock(mutex_);
  return waiting_;
}

}  // namespace goakt::cluster
