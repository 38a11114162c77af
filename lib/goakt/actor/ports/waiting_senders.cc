#include "goakt/actor/ports/waiting_senders.h"

#include "goakt/actor/internal/async.h"
#include "goakt/actor/internal/control.h"
#include "goakt/actor/internal/origin.h"
#include "goakt/actor/internal/receive_access.h"
#include "goakt/actor/internal/runner.h"
#include "goakt/actor/internal/system.h"
#include "goakt/actor/ports/remote_cell.h"

#include <chrono>
#include <vector>

namespace goakt {

namespace {

constexpr std::chrono::seconds kVisitTimeout{10};

// Returns false if the mailbox cannot be read.
bool mark_waiting_senders(internal::Cell& cell) {
  if (internal::has_foreign_queue(cell)) return false;
  const auto mark = [](const Envelope& message) {
    internal::mark_used(internal::sender_of(message.origin));
    return false;
  };
  internal::take_from_mailbox(cell, mark);
  const internal::CellExtension* const x = internal::extension_or_null(cell);
  if (x == nullptr) return true;
  for (const Envelope* message = x->stash.front(); message != nullptr; message = message->next)
    mark(*message);
  for (internal::AsyncReceive* handler = x->async; handler != nullptr; handler = handler->next)
    if (const Envelope* const message = internal::ReceiveAccess::envelope(handler->ctx))
      mark(*message);
  return true;
}

void visit_mailboxes(internal::System& system, const std::shared_ptr<std::atomic<bool>>& has_gaps) {
  std::vector<Pid> unvisited{internal::pid_of(*system.root)};
  while (!unvisited.empty()) {
    const Pid actor = unvisited.back();
    unvisited.pop_back();
    for (const Pid& child : actor.children()) unvisited.push_back(child);
    // A handler that is running may still ask for its sender.
    const internal::Cell& cell = *internal::PidAccess::cell(actor);
    if (cell.inbox.seems_idle() && internal::extension_or_null(cell) == nullptr) continue;
    internal::post(actor, [has_gaps](internal::Cell& own) {
      if (!mark_waiting_senders(own)) *has_gaps = true;
    });
  }
}

}  // namespace

WaitingSenders::Verdict WaitingSenders::judge(const RemoteAccess& runtime, TimePoint idle_since,
                                              TimePoint now) {
  MutexLock lock(mutex_);
  if (has_gaps_.use_count() > 1)
    return now - began_ < kVisitTimeout ? Verdict::pending : Verdict::unknown;
  if (idle_since < began_) return *has_gaps_ ? Verdict::unknown : Verdict::marked;
  began_ = now;
  has_gaps_ = std::make_shared<std::atomic<bool>>(false);
  runtime.tasks().run_in(ThreadPool::blocking,
                         [&system = internal::System::of(runtime.system()), has_gaps = has_gaps_] {
                           visit_mailboxes(system, has_gaps);
                         });
  return Verdict::pending;
}

}  // namespace goakt
