#include "goakt/actor/ports/tree_walk.h"

#include "goakt/actor/actor.h"
#include "goakt/actor/internal/control.h"
#include "goakt/actor/internal/supervision.h"
#include "goakt/actor/internal/system.h"
#include "goakt/actor/ports/belongings.h"
#include "goakt/actor/ports/departure.h"
#include "goakt/actor/ports/local_actors.h"
#include "goakt/actor/ports/tree_inventory.h"
#include "goakt/base/mutex.h"

#include <algorithm>
#include <atomic>
#include <optional>
#include <set>
#include <utility>
#include <vector>

namespace goakt::internal {

namespace {

// Another child may have its name by now.
bool has_left_tree(const Pid& actor) {
  const Cell& cell = *PidAccess::cell(actor);
  return cell.has(kStopping) || !cell.is(PidAccess::generation(actor));
}

// The actor may end meanwhile, and the next user of its cell frees the extension.
std::uint64_t messages_waiting_for(System& system, const Pid& actor) {
  const Cell& cell = *PidAccess::cell(actor);
  std::uint64_t count = 0;
  system.cells.unless_reused(cell, PidAccess::generation(actor), [&] {
    count = actor.mailbox_depth();
    if (const CellExtension* const x = extension_or_null(cell))
      count += x->stash_size.load(std::memory_order_relaxed);
  });
  return count;
}

// An exception becomes an error.
Result<ActorSnapshot> call_save_snapshot(const Cell& cell) {
  try {
    return cell.actor->save_snapshot();
  } catch (...) {
    return unexpected(current_exception_error().while_doing("save_snapshot"));
  }
}

bool has_failed(const Cell& cell) {
  return is_restarting(cell) || (cell.has(kSuspended) && !is_unstarted(cell));
}

}  // namespace

Result<Belongings> save_actor(Cell& cell, const std::string& path, const TreeMove& how,
                              std::vector<Loss>& losses) {
  Departure& departure = *departure_of(cell);
  const auto lose = [&](std::string reason) {
    losses.push_back({path, Loss::Kind::state, std::move(reason)});
  };
  const UnreadSnapshot* const unread = unread_snapshot_of(cell);
  PreviousSnapshots::WayBack way_back =
      moves_of(*cell.system).previous.way_back_of(cell, has_failed(cell));
  if (is_unstarted(cell)) {
    departure.snapshot = extension_of(cell).start->after_move->snapshot;
    if (departure.has_state) lose("it saves no snapshot");
  } else if (unread != nullptr) {
    departure.snapshot = unread->snapshot;
  } else if (way_back.snapshot) {
    departure.snapshot = std::move(way_back.snapshot);
    departure.has_state = way_back.is_outdated;
    if (departure.has_state)
      losses.push_back({.what = path,
                        .reason = "it goes back to the snapshot that it had before the update",
                        .is_way_back = true});
  } else if (has_failed(cell)) {
    departure.snapshot.reset();
    departure.has_state = !is_stateless(cell);
    if (departure.has_state) lose("it has failed, and is suspended or restarting");
  } else {
    Result<ActorSnapshot> snapshot = call_save_snapshot(cell);
    if (!snapshot && !how.is_last_resort) return unexpected(std::move(snapshot).error());
    departure.has_state = !snapshot || (!*snapshot && !is_stateless(cell));
    if (departure.has_state) lose(snapshot ? "it saves no snapshot" : snapshot.error().message());
    departure.snapshot = snapshot ? *std::move(snapshot) : ActorSnapshot();
  }
  departure.is_saved = true;
  if (const std::uint64_t count = count_unsendable(cell); count != 0)
    losses.push_back(loss_of_unsendable(path, count));
  SentTells& sent_tells = moves_of(*cell.system).sent_tells;
  visit_mailbox(cell,
                [&, self = pid_of(cell), last = std::uint64_t{0}](const Envelope& message) mutable {
                  if (std::exchange(last, message.origin) != message.origin)
                    sent_tells.note_moving_receiver(message, self);
                });
  Belongings belongings = pack_belongings(cell);
  if (unread != nullptr) belongings.suspension = unread->suspension;
  if (way_back.is_held) belongings.suspension.clear();
  return belongings;
}

struct TreeWalk::Pass : std::enable_shared_from_this<Pass> {
  using Token = std::shared_ptr<void>;

  struct Saved {
    Pid actor;
    Descendant descendant;
    std::vector<Loss> losses = {};
    std::optional<Error> error = {};
  };

  Pass(Mode how, TimePoint forced_at, TreeMove of_tree)
      : mode(how), force_at(forced_at), tree(std::move(of_tree)) {}

  void visit_children(Cell& parent, const std::string& parent_path, const Token& token) {
    for (const Pid& child : pid_of(parent).children())
      post(child, [self = shared_from_this(), parent_path, token](Cell& cell) {
        // An actor of the runtime, such as that of a stream, does not move. It only has to have a
        // turn, because one that is stuck in a message could not stop.
        if (!moves_with_parent(cell)) return;
        poll_in_turn(cell, [self, token, path = parent_path + "/" + std::string(cell.name()),
                            mark = MailboxMark(cell), is_held = false](Cell& actor) mutable {
          return self->visit(actor, path, mark, is_held, token);
        });
      });
  }

  // Returns false if it has to be called again.
  bool visit(Cell& cell, const std::string& path, const MailboxMark& mark, bool& is_held,
             const Token& token) {
    if (is_released || cell.has(kStopping)) return true;
    const bool is_forced = cell.system->clock.now() >= force_at;
    const bool is_stuck = has_failed(cell) || is_unstarted(cell);
    const bool takes_messages = !is_stuck && !is_held && (cell.masked & kMaskHeld) == 0;
    const bool has_work = is_restarting(cell) || (takes_messages && !mark.is_reached(cell));
    if (has_work && !is_forced) return false;
    if (mode == Mode::hold) {
      if (!std::exchange(is_held, true) && !hold(cell)) return true;
      const CellExtension& x = extension_of(cell);
      if (!is_stuck && (x.async != nullptr || x.requests != nullptr)) return false;
      save(cell, path);
    }
    visit_children(cell, path, token);
    return true;
  }

  // Returns false if the pass has ended.
  bool hold(Cell& cell) {
    MutexLock lock(mutex);
    if (is_released) return false;
    join_departure(cell).keeps_notices = true;
    held.push_back(pid_of(cell));
    return true;
  }

  void save(Cell& cell, const std::string& path) {
    Saved one{pid_of(cell), {path, cell.kind->name}};
    if (cell.has(kFromOutside)) {
      if (auto options = tree.encode_options(LocalActors::options_of(one.actor).actor))
        one.descendant.options = *std::move(options);
      else if (tree.is_last_resort)
        one.losses.push_back({path, Loss::Kind::child, options.error().message()});
      else
        one.error = std::move(options).error();
    }
    if (auto belongings = save_actor(cell, path, tree, one.losses))
      one.descendant.belongings = *std::move(belongings);
    else
      one.error = std::move(belongings).error();
    one.descendant.snapshot = departure_of(cell)->snapshot;
    MutexLock lock(mutex);
    saved.push_back(std::move(one));
  }

  const Mode mode;
  const TimePoint force_at;
  const TreeMove tree;

  Mutex mutex;
  std::atomic<bool> is_released{false};  // is set while the mutex is held
  std::vector<Pid> held GOAKT_GUARDED_BY(mutex);
  std::vector<Saved> saved GOAKT_GUARDED_BY(mutex);
};

TreeWalk::TreeWalk(Cell& top, Mode mode, TimePoint force_at, const TreeMove& how)
    : pass_(std::make_shared<Pass>(mode, force_at, how)) {
  const auto token = std::make_shared<char>();
  token_ = token;
  pass_->visit_children(top, std::string(top.name()), token);
}

TreeWalk::Mode TreeWalk::mode() const {
  return pass_->mode;
}

void TreeWalk::release() {
  MutexLock lock(pass_->mutex);
  pass_->is_released = true;
  const std::vector<Pid> held = std::exchange(pass_->held, {});
  lock.unlock();
  for (const Pid& actor : held) post(actor, [](Cell& cell) { end_departure(cell); });
}

bool TreeWalk::is_current(Cell& top) const {
  const std::size_t descendants = inventory_of(pid_of(top)).size() - 1;
  MutexLock lock(pass_->mutex);
  return pass_->saved.size() == descendants &&
         std::ranges::none_of(pass_->saved, [](const Pass::Saved& one) {
           return has_left_tree(one.actor) ||
                  (one.actor.is_running() && one.actor.mailbox_depth() != 0);
         });
}

Status TreeWalk::add_to(Cell& top, MovingTree& tree) {
  std::set<std::string> unsaved;
  for (TreeMember& member : inventory_of(pid_of(top))) unsaved.insert(std::move(member.path));
  unsaved.erase(tree.name);
  MutexLock lock(pass_->mutex);
  for (Pass::Saved& one : std::exchange(pass_->saved, {})) {
    if (has_left_tree(one.actor) || unsaved.erase(one.descendant.path) == 0) continue;
    if (one.error) return unexpected(std::move(*one.error).while_doing(one.descendant.path));
    one.descendant.belongings.has_backlog = messages_waiting_for(*top.system, one.actor) != 0;
    tree.losses.insert(tree.losses.end(), one.losses.begin(), one.losses.end());
    tree.descendants.push_back(std::move(one.descendant));
  }
  if (unsaved.empty() || pass_->tree.is_last_resort) return {};
  return fail(ErrorCode::request_timeout, *unsaved.begin() + " was spawned while its tree stopped");
}

}  // namespace goakt::internal
