#pragma once

#include "goakt/actor/internal/admission.h"
#include "goakt/actor/internal/cell/cell.h"
#include "goakt/actor/internal/cell/envelope_list.h"
#include "goakt/actor/internal/completion.h"
#include "goakt/actor/internal/hooks.h"
#include "goakt/actor/internal/named_watches.h"
#include "goakt/actor/internal/pid_set.h"
#include "goakt/actor/internal/tracing.h"
#include "goakt/actor/mailbox.h"
#include "goakt/actor/message/envelope.h"
#include "goakt/actor/passivation.h"
#include "goakt/actor/pid.h"
#include "goakt/actor/spawn_options.h"
#include "goakt/actor/supervisor.h"
#include "goakt/base/clock.h"
#include "goakt/base/grain_id.h"
#include "goakt/base/mutex.h"
#include "goakt/base/result.h"
#include "goakt/base/uuid.h"

#include <atomic>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace goakt {
class Actor;
class Dependency;
struct Arrival;
struct Behaviour;
struct GrainOptions;
}  // namespace goakt

// What the runtime knows of an actor beyond the fixed members of its cell.
//
// Invariant: a plain actor has no extension. A cell that has got one keeps it until the cell is
// reused.
namespace goakt::internal {

struct AsyncReceive;
struct RequestRecord;

// Tracks the retries of pre_start while an actor restarts or a grain is activated. As in GoAkt,
// there are two levels of retries. A round consists of up to SystemOptions::actor_init_max_retries
// attempts within the init timeout. If a whole round fails during a restart, another one may follow
// after a delay, for example if the supervisor allows retries. An activation has only one round.
struct StartTries {
  unsigned rounds = 1;
  Duration round_delay{};
  unsigned rounds_failed = 0;
  unsigned failed = 0;      // failed tries of this round
  TimePoint deadline{};     // of this round
  std::uint32_t timer = 0;  // id of the timer that starts the next try
  // Set after a move that has failed. Another move takes this snapshot along.
  std::shared_ptr<const Arrival> after_move;
  bool keeps_object = false;    // after such a move; then there is no PostStart either
  bool is_activation = false;   // the first start of a grain
  bool has_met_outage = false;  // since the last check of the activation timeout
};

// Holds the rarely needed parts of an actor's runtime state, so that its control block (Cell) stays
// small. The Cell owns this object, which is created when the actor is spawned or on first use.
// Only the thread that is running the actor may use it, unless the comment of a field says
// otherwise.
//
// When the actor stops, this object is only emptied, because other threads may still refer to it.
// It is destroyed when the Cell is reused for another actor.
struct CellExtension {
  // Set by the spawn and constant afterwards. Any thread may read them.
  std::shared_ptr<const Supervisor> supervisor;
  std::optional<Passivation> passivation;
  std::optional<Mailbox> mailbox;
  bool has_own_order = false;  // the mailbox has a `queue`
  // Also set by the spawn, but released when the actor stops: other threads read it with
  // shared_mutex held.
  std::vector<std::shared_ptr<Dependency>> dependencies;
  std::string role;
  std::optional<Timespan> init_timeout;
  bool stashing = false;
  std::optional<Singleton> singleton;

  std::unique_ptr<MailboxQueue> queue;   // null: the list in the cell
  std::shared_ptr<Admission> admission;  // bounded mailboxes; any thread
  bool above_soft_limit = false;         // the warning has been published
  bool is_wait_watched = false;          // LongWaits is going to review the actor

  std::int64_t last_held_arrival_ms = 0;  // see arrival_marks.h

  const Behaviour* original = nullptr;  // behaviours below the current one, oldest first
  std::vector<const Behaviour*> behaviours;
  std::atomic<bool> has_other_behaviour{false};  // than the original one; any thread may read
  EnvelopeList stash;
  std::atomic<std::uint32_t> stash_size{0};  // any thread may read

  std::unique_ptr<TimerHooks> timers;
  std::atomic<std::uint32_t> one_shot_timers{0};    // that are not yet due; any thread may read
  std::unique_ptr<ActivationTime> activation_time;  // of a grain, if there is a tracer
  std::unique_ptr<Transactions> transactions;       // of a durable actor
  std::shared_ptr<FlowEndpoint> flow;               // of a producer or consumer

  PidSet watchers;
  PidSet watched;
  std::unique_ptr<NamedWatches> named_watches;
  std::shared_ptr<Attachment> subscriptions;  // to topics

  std::optional<Reentrancy> reentrancy;
  AsyncReceive* async = nullptr;  // running coroutine handlers
  // The number of those that Cell::processed has counted. Any thread may read it.
  std::atomic<std::uint32_t> open_handlers{0};
  RequestRecord* requests = nullptr;  // open requests
  std::uint32_t requests_in_flight = 0;
  std::uint32_t awaiting = 0;  // coroutines and requests that hold back user messages

  // Since the spawn. Any thread may read them.
  std::atomic<std::uint64_t> failures{0};
  std::atomic<std::uint64_t> restarts{0};
  std::atomic<std::uint64_t> reinstated{0};

  std::uint64_t count_base = 0;  // Cell::processed when count-based passivation began
  std::uint32_t faults = 0;      // consecutive failures, for the delay of restarts
  TimePoint last_fault{};
  std::vector<TimePoint> recent_restarts;  // within the window of Supervisor::retry, oldest first

  std::shared_ptr<Attachment> departure;   // while the actor moves to another node
  std::shared_ptr<const Arrival> arrival;  // until it has started after a move
  // While the actor is suspended, because it cannot read its snapshot after a move.
  std::shared_ptr<Attachment> unread_snapshot;

  // The stop or restart in progress.
  std::vector<CompletionPtr> completions;
  std::optional<Error> stop_error;
  StopMode stop_mode = StopMode::stop;
  std::optional<StartTries> start;  // set between the post_stop and the start of a restart
  std::uint32_t last_start_timer = 0;
  bool is_supervised_restart = false;
  // The number of children that the stop waits for, and the number of that wait. Guarded by the
  // lock of this actor's child list.
  std::size_t pending_children = 0;
  std::uint32_t stop_round = 0;
  // The last restart or move has left children in the tree. Written under the same lock.
  bool has_spared_children = false;
  bool has_run_post_stop = false;  // and the stop waits only for those children

  // The actor whose reply holds back user messages, and the ask that waits for it. Valid while that
  // ask is open. Any thread may read them, to find ask cycles (ask.h).
  std::atomic<const Cell*> awaits{nullptr};
  std::atomic<std::uint64_t> awaits_origin{0};

  // Guards what other threads read, including `dependencies` while the actor stops.
  Mutex shared_mutex;
  CompletionPtr start_progress GOAKT_GUARDED_BY(shared_mutex);  // see run_async_here()
  std::shared_ptr<const GrainId> awaited_grain GOAKT_GUARDED_BY(shared_mutex);  // see `awaits`
  Uuid incarnation GOAKT_GUARDED_BY(shared_mutex);
  WallTime state_since GOAKT_GUARDED_BY(shared_mutex){};  // zero: since the start
  std::string state_reason GOAKT_GUARDED_BY(shared_mutex);
};

// Returns the extension and creates it if necessary. Only for the thread that runs the actor's turn
// or spawns it.
CellExtension& extension_of(Cell& cell);

inline CellExtension* extension_or_null(const Cell& cell) {
  return cell.extension.load(std::memory_order_acquire);
}

// Returns true if the actor has a timer that fires once and is not yet due. Thread-safe.
inline bool has_one_shot_timer(const Cell& cell) {
  const CellExtension* const x = extension_or_null(cell);
  return x != nullptr && x->one_shot_timers.load(std::memory_order_relaxed) != 0;
}

// Returns null unless the actor is durable.
inline Transactions* transactions_of(const Cell& cell) {
  return GOAKT_UNLIKELY(cell.has(kDurable)) ? extension_or_null(cell)->transactions.get() : nullptr;
}

// Returns the gate for code of the actor (output.h), or null.
inline Gate* gate_of(const Cell& cell) {
  Transactions* const transactions = transactions_of(cell);
  return transactions == nullptr ? nullptr : transactions->gate();
}

// The supervisor that applies: the actor's own, else the system's, else GoAkt's default.
const Supervisor& supervisor_of(const Cell& cell);
Duration init_timeout_of(const Cell& cell);

// Lets a feature end what it keeps for the actor in that member, if there is anything.
inline void detach(Cell& cell, std::shared_ptr<Attachment> CellExtension::*member) {
  CellExtension* const x = extension_or_null(cell);
  if (x != nullptr && x->*member) std::exchange(x->*member, nullptr)->on_detach(cell);
}

// Destroys the actor's object and its factory.
void delete_object(Cell& cell);
// Destroys what a cell keeps beyond the end of its actor, for CellStore.
void delete_remains(Cell& cell);

// -- The identity of the actor in a cell

inline Pid pid_of(Cell& cell) {
  return PidAccess::make(&cell, cell.generation.load(std::memory_order_relaxed));
}

// Has no effect unless the actor is a producer or a consumer.
inline void enter_flow_phase(Cell& cell, FlowEndpoint::Phase phase) {
  if (CellExtension* const x = extension_or_null(cell); x != nullptr && x->flow)
    x->flow->enter(phase, pid_of(cell));
}

std::string path_of(const Cell& cell);
void append_path(const Cell& cell, std::string& out);

// Both require a cell with the flag kGrain.
GrainId grain_id_of(const Cell& cell);
const GrainOptions& grain_options_of(const Cell& cell);

// Returns the id if the handle is that of a grain of this node. That may have ended, until its cell
// is reused. Thread-safe.
std::optional<GrainId> grain_of(const Pid& actor);

}  // namespace goakt::internal
