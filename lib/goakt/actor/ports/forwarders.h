#pragma once

#include "goakt/actor/internal/cell/cell.h"
#include "goakt/actor/internal/completion.h"
#include "goakt/actor/ports/remote.h"
#include "goakt/base/clock.h"
#include "goakt/base/mutex.h"

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace goakt::internal {

// Manages the forwarders of a node. When an actor moves to another node, its Cell stays behind as a
// forwarder: it no longer appears in the actor tree or under its name, but it keeps its mailbox,
// and passes each message on to the new node. Existing handles and the old address therefore stay
// valid, and messages keep their order. Forwarders run in ThreadPool::delivery. Thread-safe.
class Forwarders {
 public:
  // Beyond this number the oldest forwarder stops.
  static constexpr std::size_t kMaxForwarders = 100'000;

  explicit Forwarders(System& system) : system_(system) {}

  // Makes a forwarder of an actor that has been stopped for its move. Call it in a control task
  // of the actor, after its children have left. The turn then ends. `is_back`: the tree has only
  // been on trial here, so what its actors have sent to each other is dropped.
  void add(Cell& cell, const Address& address, std::shared_ptr<RemoteRoute> route, bool is_back);

  // The same for an actor that was to move here from `source`, but has not started. Other nodes may
  // have looked up its name meanwhile. Ends the turn.
  void add_unstarted(Cell& cell, const Address& source, std::shared_ptr<RemoteRoute> route);

  // Returns the forwarder for the address with that path, or an empty handle.
  Pid find(std::string_view name) const;
  // An actor of that name has started on this node, and the address is its own. Earlier handles
  // continue to forward.
  void forget(std::string_view name);
  // The same for all descendants of a top-level actor.
  void forget_below(const std::string& name);

  // Records that the message with that Envelope::origin has been forwarded.
  void note_message(std::uint64_t origin);

  // A forwarder begins or ceases to keep a message outside its mailbox.
  void note_kept(bool is_kept) { kept_ += is_kept ? 1 : -1; }

  // See messages_to_forward().
  std::uint64_t waiting_messages() const;
  // See is_forwarding() of grains/grain_access.h.
  bool is_busy(Duration period) const;

  // Stops all forwarders and waits for that until `deadline`. Their messages become dead letters.
  void stop(TimePoint deadline);
  // Returns those that have not stopped.
  std::vector<Pid> running() const;

 private:
  void convert(Cell& cell, const Address& address, std::shared_ptr<RemoteRoute> route,
               bool is_back);

  System& system_;
  std::atomic<int> kept_{0};
  mutable Mutex mutex_;
  // With their paths. The oldest is first, so children precede their parents.
  std::deque<std::pair<Pid, std::string>> all_ GOAKT_GUARDED_BY(mutex_);
  std::map<std::string, Pid, std::less<>> by_name_ GOAKT_GUARDED_BY(mutex_);
  std::optional<TimePoint> last_use_ GOAKT_GUARDED_BY(mutex_);
  std::vector<std::uint64_t> asks_ GOAKT_GUARDED_BY(mutex_);  // origins; some are over
};

Forwarders& forwarders_of(const System& system);

// For the turn of a forwarder: the address to which its actor has moved, and a command for the
// actor.
const std::string& new_address_of(const Cell& forwarder);
void forward_command(Cell& forwarder, RemoteCommand command, CompletionPtr completion);

// RemoteCommand::flush for an actor or a forwarder of this node. Thread-safe.
void flush_local(const Pid& actor, Duration timeout, std::function<void(Status)> done);

}  // namespace goakt::internal
