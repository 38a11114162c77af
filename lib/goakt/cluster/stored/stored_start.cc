// Which actors are stored, and what a top-level actor gets from its row when it starts.

#include "goakt/actor/lookup.h"
#include "goakt/actor/ports/checkpoint.h"
#include "goakt/actor/ports/local_actors.h"
#include "goakt/actor/ports/prepared_spawn.h"
#include "goakt/actor/ports/probation.h"
#include "goakt/actor/ports/remote.h"
#include "goakt/actor/ports/tree_inventory.h"
#include "goakt/base/errors.h"
#include "goakt/base/formats/percent_encoding.h"
#include "goakt/base/formats/type_names.h"
#include "goakt/base/grain_id.h"
#include "goakt/cluster/members/current_view.h"
#include "goakt/cluster/names/registry.h"
#include "goakt/cluster/store/keys.h"
#include "goakt/cluster/stored/await.h"
#include "goakt/cluster/stored/stored_actors.h"
#include "goakt/remote/actor_calls.h"
#include "goakt/remote/child_options.h"
#include "goakt/remote/wire/stored_tree.h"

#include <algorithm>
#include <utility>

namespace goakt::cluster {

namespace {

// Joins the state with the children from outside, which may have changed since it was saved.
Result<SavedTree> tree_in_row(const storage::StoredRow& row) {
  auto tree = wire::decode_tree(row.state);
  const auto outside = wire::decode_tree(row.children);
  if (!tree || !outside)
    return fail(ErrorCode::state_unreadable, "its row in the table stored_actors is corrupt");
  std::map<std::string, Descendant> children;
  for (const Descendant& child : outside->descendants) children.emplace(child.path, child);
  for (Descendant& saved : std::exchange(tree->descendants, {})) {
    const auto child = children.find(saved.path);
    if (!saved.options) {
      if (child == children.end()) tree->descendants.push_back(std::move(saved));
    } else if (child != children.end() && child->second.kind == saved.kind) {
      child->second.snapshot = std::move(saved.snapshot);
      child->second.belongings = std::move(saved.belongings);
    }
  }
  for (auto& child : children) tree->descendants.push_back(std::move(child.second));
  return *std::move(tree);
}

std::map<std::string, Descendant> children_from_outside(const std::vector<Descendant>& all) {
  std::map<std::string, Descendant> children;
  for (const Descendant& one : all)
    if (one.options) children.emplace(one.path, Descendant{one.path, one.kind, one.options});
  return children;
}

// Returns the snapshots of an arrival as the state of a row, or nothing if there are none.
std::optional<std::string> snapshots_in(const Arrival& arrival) {
  SavedTree tree{arrival.snapshot};
  for (const Descendant& one : arrival.descendants)
    if (one.snapshot) tree.descendants.push_back({one.path, one.kind, one.options, one.snapshot});
  if (!tree.snapshot && tree.descendants.empty()) return std::nullopt;
  std::string state = wire::encode_tree(tree);
  if (state.size() > StoredActors::kMaxStateBytes) return std::nullopt;
  return state;
}

NodeSession process_of_member(const Member& member) {
  return {member.address(), member.birthdate.time_since_epoch().count()};
}

bool can_be_stored(const Pid& actor, const StoredActors::Dependencies& deps) {
  return actor.is_relocatable() && deps.is_relocatable(actor.kind()) &&
         LocalActors::passivation_of(actor).kind() == Passivation::Kind::long_lived;
}

// On a standalone node, an actor of the configuration or of code has a row only while operators
// have children below it. Its record is not relocatable, so that the row alone never starts it: it
// may have been removed from the file or the code, which also decide its options.
bool is_only_for_children(const std::string& encoded_record) {
  if (encoded_record.empty()) return false;
  const auto record = ActorRecord::decode(encoded_record);
  return record && !record->relocatable;
}

}  // namespace

class StoredActors::Start final : public internal::StoredStart,
                                  public std::enable_shared_from_this<Start> {
 public:
  // Only on a standalone node, `record` is set, and the actor may be stored only if it has a row.
  Start(StoredActors& stored, const Pid& actor, std::string record, bool is_wanted, bool has_row)
      : stored_(stored),
        name_(actor.name()),
        interval_(checkpoint_interval_of(actor)),
        is_wanted_(is_wanted),
        has_row_(has_row),
        tree_{actor, std::move(record), {}, std::string()} {
    const Arrival* const arrival = arrival_of(actor);
    has_moved_ = arrival != nullptr && !arrival->is_orphan;
    if (!has_moved_) return;
    tree_.children = children_from_outside(arrival->descendants);
    if (arrival->is_foreign) return;
    keep_checkpoint();
    tree_.is_unread = arrival->belongings.has_unread_row;
    const std::uint64_t probation = probation_of(*stored_.deps_.system);
    if (probation == 0 || !may_return_to_snapshot(actor)) return;
    if (std::optional<std::string> previous = snapshots_in(*arrival)) {
      tree_.state = std::move(previous);
      probation_ = probation;
    }
  }

  void on_claimed() override {
    if (has_moved_) return;
    if (Registry* const registry = stored_.deps_.registry)
      if (const std::string former = registry->run(&Claims::replaced_record, name_);
          !former.empty())
        former_ = ActorRecord::decode(former);
    const bool continues = former_ || has_row_;
    if (!continues && stored_.is_complete_) return;
    // The thread that brings the claim must not wait for the strand.
    row_ = Completion<StoredTable::Row>::of([&](const Callback<StoredTable::Row>& done) {
      StoredActors& stored = stored_;
      stored.strand_->after(Duration::zero(), [&stored, name = name_, continues, done] {
        stored.strand_->start(answer(stored, name, continues, done));
      });
    });
  }

  Result<std::shared_ptr<const Arrival>> recall() override {
    if (!row_) return arrival_;
    ActorSystem& system = *stored_.deps_.system;
    auto row = await_result(system, *row_, kStoredTimeout);
    if (!row && needs_row())
      return unexpected(std::move(row).error().while_doing("reading its stored state"));
    tree_.is_unread = !row;
    if (!row) return arrival_;
    if (!*row && is_offered()) {
      // It was stopped after the coordinator had read its row.
      stored_.deps_.registry->serve(nullptr, &Claims::release, name_, Claims::Reason::stopped);
      return unexpected(errors::actor_not_found(name_));
    }
    if (!*row) return arrival_;
    token_ = (*row)->token;
    // The coordinator skips a name that is claimed, so after a failure nobody would start it.
    if (Registry* const registry = stored_.deps_.registry; registry != nullptr && !former_)
      if (const auto offered = offered_record(**row))
        registry->run(&Claims::continue_record, name_, *offered);
    GOAKT_CHECK(read(**row));
    if (arrival_) GOAKT_CHECK(expect_arrival(system, *arrival_));
    return arrival_;
  }

  void on_started() override {
    if (!arrival_ && (is_wanted_ || token_ != 0)) add();
    if (probation_ != 0 && stored_.deps_.health()) hold_until_written();
  }

  Status finish(Status started) override {
    // Otherwise restore() could still list the row, and report it as waiting.
    if (started && is_row_obsolete()) static_cast<void>(stored_.commit(name_));
    if (!arrival_) return started;
    auto verdict = await_arrival(*stored_.deps_.system, *arrival_, std::move(started));
    if (verdict) return {};
    Error error = std::move(verdict).error().while_doing("starting it from its stored state");
    if (!error.hint().empty()) return unexpected(std::move(error));
    return unexpected(
        Error(ErrorCode::state_unreadable, error.message())
            .with_hint(
                "that state is kept for a version that can read it; to discard it: goaktctl stop " +
                hint_word("actor", name_)));
  }

 private:
  static coro::Task<> answer(StoredActors& stored, std::string name, bool continues,
                             Callback<StoredTable::Row> done) {
    auto finding = stored.find_row(name, continues);
    auto row = co_await finding;
    stored.strand_->reply<StoredTable::Row>(done, std::move(row));
  }

  // Until the verdict, the row keeps the snapshots with which the tree has arrived.
  static coro::Task<> await_verdict(StoredActors& stored, Pid actor, std::string name,
                                    std::uint64_t probation) {
    while (probation_of(*stored.deps_.system) == probation) {
      coro::Signal& changed = stored.roll_changed_;
      co_await changed;
    }
    RowWriter::Tree* const tree = stored.writer_->find(name);
    if (stored.is_saving_ || tree == nullptr || tree->actor != actor) co_return;
    tree->state.emplace();
    stored.writer_->touch(name);
  }

  // Its first message may crash the new version, after which only the row has its snapshots. An
  // error of the database ends the wait too.
  void hold_until_written() {
    StoredActors& stored = stored_;
    hold_arrival(*stored.deps_.system, name_, [&stored, name = name_](std::shared_ptr<void> hold) {
      stored.strand_->after(Duration::zero(), [&stored, name, hold = std::move(hold)] {
        stored.writer_->commit(name, [hold](const Status&) {});
      });
    });
  }

  bool is_offered() const { return former_ && former_->address.incarnation() == kOffered; }

  // The row was there only for children, and has none for an actor of this kind.
  bool is_row_obsolete() const { return is_only_for_children_ && !arrival_; }

  // A checkpoint stays until the next one, but the snapshots of a planned stop are used once.
  void keep_checkpoint() {
    if (interval_ > Duration::zero()) tree_.state.reset();
  }

  // Returns true if the actor must wait for the database, because its row is likely to have a
  // state. Any other failover goes on during an outage.
  bool needs_row() const {
    if (stored_.deps_.registry == nullptr) return has_row_;
    if (is_offered() || interval_ > Duration::zero()) return true;
    const std::optional<bool> has_left =
        former_ ? stored_.has_left_in_order(former_->owner) : std::nullopt;
    return has_left ? *has_left : inventory_of(tree_.actor).at(0).state == StateInMove::saved;
  }

  Status read(const storage::StoredRow& row) {
    const auto record = ActorRecord::decode(row.record);
    is_only_for_children_ = !is_wanted_ && is_only_for_children(row.record);
    if (is_only_for_children_) tree_.record = row.record;
    if (!record || !names::is_same_type(record->kind, tree_.actor.kind())) {
      if (!row.state.empty() || !row.children.empty())
        stored_.deps_.log.warn(
            "a stored actor is replaced by one of another kind, and its state ends",
            {{"actor", name_}});
      return {};
    }
    if (row.state.empty() && row.children.empty()) return {};
    GOAKT_TRY(SavedTree saved, tree_in_row(row));
    keep_checkpoint();
    tree_.children = children_from_outside(saved.descendants);
    const auto arrival = std::make_shared<Arrival>();
    GOAKT_TRY(arrival->source, Address::parse(tree_.actor.path()));
    arrival->snapshot = std::move(saved.snapshot);
    arrival->belongings = std::move(saved.belongings);
    arrival->descendants = std::move(saved.descendants);
    arrival->make_child = stored_.deps_.make_actor;
    arrival->on_confirmed = [weak = weak_from_this()](std::shared_ptr<void> hold) {
      if (const auto self = weak.lock()) self->add(std::move(hold));
    };
    arrival_ = arrival;
    return {};
  }

  void add(std::shared_ptr<void> hold = {}) {
    const Pid actor = tree_.actor;
    tree_.hold = std::move(hold);
    stored_.has_stored_ = true;
    stored_.strand_->run([&] {
      // After its trial, it may have ended on another thread.
      if (tree_.hold.use_count() != 0 && !actor.is_running() && !actor.is_suspended()) return;
      stored_.writer_->add(name_, std::move(tree_), token_,
                           has_moved_ || former_.has_value() || token_ != 0);
      if (is_row_obsolete())
        stored_.writer_->end(name_);
      else if (interval_ > Duration::zero())
        stored_.strand_->start(stored_.keep_checkpoints(actor, name_, interval_, probation_));
      else if (probation_ != 0)
        stored_.strand_->start(await_verdict(stored_, actor, name_, probation_));
    });
    if (!has_row_) return;
    MutexLock lock(stored_.mutex_);
    stored_.waiting_.erase(name_);
    stored_.special_names_ = stored_.expected_.size() + stored_.waiting_.size();
  }

  StoredActors& stored_;
  const std::string name_;
  const Duration interval_;
  const bool is_wanted_;
  const bool has_row_;
  bool has_moved_ = false;
  bool is_only_for_children_ = false;
  // Not 0 if the row gets the snapshots of the arrival.
  std::uint64_t probation_ = 0;
  RowWriter::Tree tree_;
  // The record of an actor that must run, which the claim has replaced.
  std::optional<ActorRecord> former_;
  // Null if the row is not read.
  std::shared_ptr<Completion<StoredTable::Row>> row_;
  std::int64_t token_ = 0;
  std::shared_ptr<const Arrival> arrival_;
};

std::shared_ptr<internal::StoredStart> StoredActors::prepare(const Pid& actor) {
  if (!is_open_) return nullptr;
  const bool is_standalone = deps_.registry == nullptr;
  if (is_standalone && is_complete_ && special_names_ == 0) return nullptr;
  if (!can_be_stored(actor, deps_)) return nullptr;
  if (!is_standalone) return std::make_shared<Start>(*this, actor, std::string(), true, false);

  MutexLock lock(mutex_);
  const bool is_wanted = expected_.contains(actor.name());
  const bool has_row = waiting_.contains(actor.name());
  lock.unlock();
  if (!is_wanted && !has_row && is_complete_) return nullptr;
  auto options = remote::encode_options(LocalActors::options_of(actor).actor);
  auto address = Address::parse(actor.path());
  if (!options || !address) return nullptr;
  ActorRecord record{*std::move(address), actor.kind()};
  record.relocatable = true;
  record.options = *std::move(options);
  return std::make_shared<Start>(*this, actor, record.encode(), is_wanted, has_row);
}

void StoredActors::on_child_started(const Pid& child) {
  if (!has_stored_ && special_names_ == 0) return;
  const std::string address = child.path();
  const std::string path(exact_name(address));
  const std::string name(top_level_path(path));
  auto options = remote::encode_child_options(LocalActors::options_of(child).actor);
  if (!options) return;
  Descendant stored{path, child.kind(), *std::move(options)};

  MutexLock lock(mutex_);
  const bool is_wanted = expected_.contains(path);
  const bool may_have_row = !is_complete_ || waiting_.contains(name);
  lock.unlock();
  // The tree that the child needs, if its top-level actor is not stored.
  std::optional<RowWriter::Tree> first;
  Duration interval = Duration::zero();
  if (is_wanted && !name.starts_with(GrainId::kPathPrefix)) {
    // It cannot end while its descendant starts.
    const Pid top = LocalActors(*deps_.system).find(name);
    const auto top_address = Address::parse(top.path());
    if (top_address && can_be_stored(top, deps_)) {
      const ActorRecord record{*top_address, top.kind()};
      first = RowWriter::Tree{top, record.encode(), {}, std::string()};
      first->is_unread = may_have_row;
      interval = checkpoint_interval_of(top);
      has_stored_ = true;
    }
  }
  strand_->run([&] {
    if (first && writer_->find(name) == nullptr) {
      writer_->add(name, *first, 0, may_have_row);
      if (interval > Duration::zero())
        strand_->start(keep_checkpoints(first->actor, name, interval, 0));
    }
    RowWriter::Tree* const tree = writer_->find(name);
    // The children of the configuration come from outside too, but only the file may start them.
    if (tree == nullptr || (!is_wanted && is_only_for_children(tree->record))) return;
    const bool is_new = tree->children.insert_or_assign(path, std::move(stored)).second;
    if (is_new) writer_->touch(name);
  });
}

void StoredActors::on_ended(std::string_view path, bool is_final) {
  if (!has_stored_) return;
  const std::string name(top_level_path(path));
  strand_->run([&] {
    RowWriter::Tree* const tree = writer_->find(name);
    if (tree == nullptr) return;
    if (name != path) {
      if (!is_final || tree->children.erase(std::string(path)) == 0) return;
      if (tree->children.empty() && !tree->is_unread && is_only_for_children(tree->record))
        writer_->end(name);
      else
        writer_->touch(name);
    } else if (is_final) {
      writer_->end(name);
    } else {
      writer_->let_go(name);
    }
  });
}

coro::Task<Result<StoredTable::Row>> StoredActors::find_row(std::string name, bool continues) {
  // The row of an actor that has just ended here may not be deleted yet.
  if (writer_->contains(name)) co_return StoredTable::Row();
  if (!continues && deps_.store != nullptr) {
    const std::string key(kOfferedKey);
    const auto marker = co_await deps_.store->get(key);
    if (marker && marker->has_value()) is_complete_ = true;
  }
  if (!continues && is_complete_) co_return StoredTable::Row();
  auto reading = table_->read(name);
  auto row = co_await reading;
  if (!row) {
    deps_.log.debug("the row of an actor cannot be read",
                    {{"actor", name}, {"error", row.error().message()}});
    co_return std::move(row);
  }
  if (!*row || continues || deps_.view == nullptr) co_return std::move(row);
  // The same holds for another member, which would otherwise have the name.
  const ClusterView view = deps_.view->get();
  for (const Member& member : view.present())
    if (owner_of(process_of_member(member)) == (*row)->owner) co_return StoredTable::Row();
  co_return std::move(row);
}

coro::Task<Status> StoredActors::catch_up(std::string name) {
  auto reading = table_->read(name);
  GOAKT_CO_TRY(const StoredTable::Row row, co_await reading);
  RowWriter::Tree* const tree = writer_->find(name);
  if (tree == nullptr || !std::exchange(tree->is_unread, false) || !row) co_return Status();
  const auto record = ActorRecord::decode(row->record);
  if (!record || !names::is_same_type(record->kind, tree->actor.kind())) co_return Status();
  // On a standalone node, only the configuration or code can start the other actors again.
  const bool can_restart = deps_.registry != nullptr || record->relocatable;
  if (!row->state.empty() && !can_restart) {
    deps_.log.warn("a tree loses its snapshots, because it has started without the database",
                   {{"actor", name}});
  } else if (!row->state.empty()) {
    // Only a start can use the snapshots, and the next write of this tree would replace them.
    deps_.log.warn("a tree starts again with its snapshots, because the database has returned",
                   {{"actor", name}});
    if (!is_saving_) start_again(tree->actor);
    writer_->let_go(name);
    co_return Status();
  }
  const auto saved = tree_in_row(*row);
  if (!saved) co_return Status();
  std::vector<Descendant> missing;
  for (const auto& [path, child] : children_from_outside(saved->descendants))
    if (tree->children.emplace(path, child).second) missing.push_back(child);
  RemoteAccess(*deps_.system).tasks().run_in(ThreadPool::placement, [this, missing] {
    spawn_children(missing);
  });
  co_return Status();
}

void StoredActors::start_again(const Pid& actor) {
  const bool is_standalone = deps_.registry == nullptr;
  if (is_standalone) set_waiting(actor.name(), "it is starting");
  RemoteAccess(*deps_.system).tasks().run_in(ThreadPool::placement, [this, actor, is_standalone] {
    if (!is_standalone) return deps_.fail_over(actor);
    static_cast<void>(actor.stop_blocking());
    restore();
  });
}

void StoredActors::spawn_children(const std::vector<Descendant>& children) const {
  const auto spawn = [this](const Descendant& child) -> Result<Pid> {
    const std::size_t slash = child.path.rfind('/');
    GOAKT_TRY(PreparedSpawn prepared, deps_.make_actor(child));
    return spawn_child_from_outside(LocalActors(*deps_.system).find(child.path.substr(0, slash)),
                                    child.path.substr(slash + 1), std::move(prepared));
  };
  for (const Descendant& child : children)
    if (const Result<Pid> spawned = spawn(child); !spawned)
      deps_.log.warn("a stored actor could not be started",
                     {{"actor", child.path}, {"reason", spawned.error().message()}});
}

void StoredActors::note_members() {
  constexpr std::size_t kMaxProcesses = 10'000;
  const ClusterView view = deps_.view->get();
  MutexLock lock(mutex_);
  if (members_.size() > kMaxProcesses) members_.clear();
  for (const Member& member : view.members()) {
    bool& has_left = members_[owner_of(process_of_member(member))];
    has_left = has_left || member.status.state == NodeState::leaving ||
               member.gossip.liveness == Liveness::left;
  }
}

std::optional<bool> StoredActors::has_left_in_order(const NodeSession& process) {
  note_members();
  MutexLock lock(mutex_);
  const auto known = members_.find(owner_of(process));
  return known == members_.end() ? std::nullopt : std::optional<bool>(known->second);
}

}  // namespace goakt::cluster
