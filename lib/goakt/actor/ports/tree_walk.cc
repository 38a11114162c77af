#include "goakt/actor/ports/tree_walk.h"

#include "goakt/actor/actor.h"
#include "goakt/actor/internal/control.h"
#include "goakt/actor/internal/supervision.h"
#include "goakt/actor/internal/system.h"
#include "goakt/actor/ports/departure.h"
#include "goakt/actor/ports/local_actors.h"
#include "goakt/actor/ports/tree_inventory.h"
#include "goakt/base/mutex.h"

#include <algorithm>
#include <atomic>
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

}  // namespace

struct TreeWalk::Pass : std::enable_shared_from_this<Pass> {
  using Token = std::shared_ptr<void>;

  struct Saved {
    Pid actor;
    Descendant descendant;
    std::vector<Loss> losses = {};
  };

  Pass(Mode how, TimePoint forced_at, TreeMove::EncodeOptions encode)
      : mode(how), force_at(forced_at), encode_options(std::move(encode)) {}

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
    const bool is_restarting = cell.has(kRestarting | kAwaitsRestart);
    const bool has_failed = is_restarting || cell.has(kSuspended);
    const bool has_work = is_restarting || (!has_failed && !is_held && !mark.is_reached(cell));
    if (has_work && !is_forced) return false;
    if (mode == Mode::hold) {
      if (!std::exchange(is_held, true)) hold(cell);
      const CellExtension* const x = extension_or_null(cell);
      if (!has_failed && x != nullptr && (x->async != nullptr || x->requests != nullptr))
        return false;
      save(cell, path, has_failed);
    }
    visit_children(cell, path, token);
    return true;
  }

  void hold(Cell& cell) {
    MutexLock lock(mutex);
    if (is_released) return;
    cell.masked |= kMaskDeparting;
    held.push_back(pid_of(cell));
  }

  void save(Cell& cell, const std::string& path, bool has_failed) {
    Saved one{pid_of(cell), {path, cell.kind->name}};
    const auto lose = [&](Loss::Kind kind, std::string reason) {
      one.losses.push_back({path, kind, std::move(reason)});
    };
    if (cell.has(kFromOutside)) {
      if (auto options = encode_options(LocalActors::options_of(one.actor).actor))
        one.descendant.options = *std::move(options);
      else
        lose(Loss::Kind::child, options.error().message());
    }
    if (has_failed)
      lose(Loss::Kind::state, "it has failed, and is suspended or restarting");
    else if (auto snapshot = call_save_snapshot(cell); !snapshot)
      lose(Loss::Kind::state, snapshot.error().message());
    else if (*snapshot)
      one.descendant.snapshot = *std::move(snapshot);
    else
      lose(Loss::Kind::state,
           std::string(kSavesNoSnapshot) +
               (cell.has(kFromOutside) ? "" : ", and only its parent spawns it"));
    MutexLock lock(mutex);
    saved.push_back(std::move(one));
  }

  const Mode mode;
  const TimePoint force_at;
  const TreeMove::EncodeOptions encode_options;

  Mutex mutex;
  std::atomic<bool> is_released{false};  // is set while the mutex is held
  std::vector<Pid> held GOAKT_GUARDED_BY(mutex);
  std::vector<Saved> saved GOAKT_GUARDED_BY(mutex);
};

TreeWalk::TreeWalk(Cell& top, Mode mode, TimePoint force_at, TreeMove::EncodeOptions encode_options)
    : pass_(std::make_shared<Pass>(mode, force_at, std::move(encode_options))) {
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
  for (const Pid& actor : held)
    post(actor, [](Cell& cell) { cell.masked &= static_cast<std::uint8_t>(~kMaskDeparting); });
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

void TreeWalk::add_to(Cell& top, MovingTree& tree) {
  std::set<std::string> unsaved;
  for (TreeMember& member : inventory_of(pid_of(top))) unsaved.insert(std::move(member.path));
  unsaved.erase(tree.name);
  MutexLock lock(pass_->mutex);
  for (Pass::Saved& one : std::exchange(pass_->saved, {})) {
    if (has_left_tree(one.actor) || unsaved.erase(one.descendant.path) == 0) continue;
    if (const std::uint64_t count = messages_waiting_for(*top.system, one.actor); count != 0)
      one.losses.push_back({one.descendant.path, Loss::Kind::messages,
                            std::to_string(count) + " in its mailbox and its stash"});
    tree.losses.insert(tree.losses.end(), one.losses.begin(), one.losses.end());
    tree.descendants.push_back(std::move(one.descendant));
  }
  for (const std::string& path : unsaved)
    tree.losses.push_back({path, Loss::Kind::child, "it was spawned while its tree stopped"});
}

Result<ActorSnapshot> call_save_snapshot(const Cell& cell) {
  try {
    return cell.actor->save_snapshot();
  } catch (...) {
    return unexpected(current_exception_error().while_doing("save_snapshot"));
  }
}

}  // namespace goakt::internal
