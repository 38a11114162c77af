#include "goakt/actor/inspection/tap.h"

#include "goakt/actor/grains/grains.h"
#include "goakt/actor/handlers.h"
#include "goakt/actor/inspection/inspect.h"
#include "goakt/actor/internal/control.h"
#include "goakt/actor/internal/extension.h"
#include "goakt/actor/internal/receive_access.h"
#include "goakt/actor/internal/system.h"

#include <algorithm>

namespace goakt {

namespace internal {

// The table of handlers that replaces the actor's own. The tap and the control tasks that install
// and remove it share ownership, so it exists for as long as the actor may use it.
struct TappedTable {
  explicit TappedTable(Tap::Options given) : options(given), messages(given.kept) {}

  const Tap::Options options;
  Behaviour behaviour;
  const Behaviour* own = nullptr;

  Mutex mutex;
  SequenceRing<TappedMessage> messages GOAKT_GUARDED_BY(mutex);
  Pid actor GOAKT_GUARDED_BY(mutex);  // empty until a grain has been activated

  // Returns false if the table has an actor already.
  bool assign(const Pid& first) {
    MutexLock lock(mutex);
    if (actor) return false;
    actor = first;
    return true;
  }

  Pid assigned() {
    MutexLock lock(mutex);
    return actor;
  }

  void record(TappedMessage message) {
    MutexLock lock(mutex);
    messages.add(std::move(message));
  }
};

namespace {

// Requires: the handler has returned.
std::optional<bool> has_failed(ReceiveContext& ctx) {
  const std::uint8_t outcome = ReceiveAccess::outcome(ctx);
  if ((outcome & ReceiveAccess::kRejected) != 0 || ReceiveAccess::error(ctx)) return true;
  if ((outcome & ReceiveAccess::kTaken) != 0) return std::nullopt;
  return false;
}

void record_and_call(Actor& actor, ReceiveContext& ctx, const void* value, const void* list) {
  auto& table = *static_cast<TappedTable*>(const_cast<void*>(list));
  const MessageType& type = ctx.message_type();
  TappedMessage message;
  message.time = SystemClock::instance().wall();
  message.type = type.name;
  message.sender = ctx.sender() ? ctx.sender().path() : std::string();
  if (table.options.bodies) message.body = copy_or_nothing(*ReceiveAccess::envelope(ctx));
  const auto begin = std::chrono::steady_clock::now();

  struct AtTheEnd {
    TappedTable& table;
    TappedMessage& message;
    std::chrono::steady_clock::time_point begin;

    ~AtTheEnd() {
      message.took = std::chrono::steady_clock::now() - begin;
      table.record(std::move(message));
    }
  } at_the_end{table, message, begin};

  message.failed = true;  // if it throws
  if (const Behaviour::Entry* const entry = table.own->find(&type))
    entry->handler(actor, ctx, value, table.own->list);
  else
    actor.receive(ctx);
  message.failed = has_failed(ctx);
}

Error already_tapped() {
  return Error(ErrorCode::actor_already_exists, "the messages of the actor are observed already");
}

Status install(Cell& cell, TappedTable& table) {
  const Behaviour& own = *cell.behaviour;
  // Only one tap at a time: nested ones could not be removed in any order.
  if (!own.entries.empty() && own.entries.front().handler == record_and_call)
    return unexpected(already_tapped());
  table.own = &own;
  table.behaviour = own;
  table.behaviour.list = &table;
  // The entry without a type gets the messages that would go to receive().
  if (own.takes_anything) table.behaviour.entries.push_back({nullptr, nullptr, nullptr});
  for (Behaviour::Entry& entry : table.behaviour.entries) entry.handler = record_and_call;
  cell.behaviour = &table.behaviour;
  return {};
}

void remove(Cell& cell, const TappedTable& table) {
  const auto back = [&](const Behaviour*& behaviour) {
    if (behaviour == &table.behaviour) behaviour = table.own;
  };
  back(cell.behaviour);
  // ctx.become may have moved it to the saved behaviours.
  CellExtension* x = extension_or_null(cell);
  if (x == nullptr) return;
  back(x->original);
  for (const Behaviour*& behaviour : x->behaviours) back(behaviour);
}

}  // namespace

}  // namespace internal

Tap::Tap(Options options) : table_(std::make_shared<internal::TappedTable>(options)) {}

Result<std::unique_ptr<Tap>> Tap::open(const Pid& pid, Options options) {
  if (!pid || !(pid.is_running() || pid.is_suspended())) return fail(ErrorCode::dead);
  if (pid.is_system()) return fail(ErrorCode::shutdown_forbidden);
  std::unique_ptr<Tap> tap(new Tap(options));
  // From here on the destructor removes the table, whenever the task installs it.
  tap->table_->assign(pid);
  auto completion = std::make_shared<Completion<>>();
  auto task = [table = tap->table_, waiter = internal::Waiter(completion, ErrorCode::dead)](
                  internal::Cell& cell) mutable {
    waiter.release()->finish(internal::install(cell, *table));
  };
  if (!internal::post(pid, std::move(task))) return fail(ErrorCode::dead);
  GOAKT_CHECK(internal::await_completion(internal::System::of(*pid.system()), *completion,
                                         std::chrono::seconds(5)));
  return tap;
}

Result<std::unique_ptr<Tap>> Tap::open(ActorSystem& system, const GrainId& grain, Options options) {
  internal::Grains& grains = internal::grains_of(internal::System::of(system));
  if (grains.find_kind(grain.kind()) == nullptr) return fail(ErrorCode::grain_not_registered);
  std::unique_ptr<Tap> tap(new Tap(options));
  const auto on_activation = [table = tap->table_](const Pid& actor) {
    if (!table->assign(actor)) return;
    // It fails only if another tap has found the grain active a moment earlier.
    internal::post(actor, [table](internal::Cell& cell) {
      static_cast<void>(internal::install(cell, *table));
    });
  };
  if (!grains.observe(grain, on_activation)) return unexpected(internal::already_tapped());
  tap->grains_ = &grains;
  tap->grain_ = grain;
  return tap;
}

Tap::~Tap() {
  if (grains_ != nullptr) grains_->stop_observing(grain_);
  if (const Pid actor = table_->assigned())
    internal::post(actor,
                   [table = table_](internal::Cell& cell) { internal::remove(cell, *table); });
}

bool Tap::has_ended() const {
  const Pid actor = table_->assigned();
  // Unlike Pid::is_running(), this holds while a grain loads its state, or an actor restarts.
  const internal::Cell* const cell = internal::PidAccess::cell(actor);
  return actor &&
         (cell->has(internal::kMoved) || !cell->accepts(internal::PidAccess::generation(actor)));
}

RingPage<TappedMessage> Tap::take() {
  MutexLock lock(table_->mutex);
  return table_->messages.take();
}

}  // namespace goakt
