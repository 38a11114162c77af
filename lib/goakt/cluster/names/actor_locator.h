#pragma once

#include "goakt/base/address.h"
#include "goakt/base/clock.h"
#include "goakt/base/export.h"
#include "goakt/base/mutex.h"
#include "goakt/base/result.h"
#include "goakt/cluster/names/registry.h"

#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace goakt::cluster {

// Finds the node to which a forwarder may send the messages of an actor that has moved
// (docs/design/010-live-moves.md).
//
// After a failure, the record of the actor can be outdated or missing. So a node counts only if it
// has confirmed that it has the actor, and the actor has ended only if it has no record and every
// member denies having it. While neither is known, the search continues.
//
// Has no threads and timers of its own, and does not block. Thread-safe.
class GOAKT_API ActorLocator : public std::enable_shared_from_this<ActorLocator> {
 public:
  using Done = Registry::Callback<Address>;

  // For how long a confirmation is valid, from the time of the question. It ends earlier if the
  // connection to the node is lost.
  static constexpr Duration kConfirmationTime = std::chrono::seconds(5);
  // If the actor has not been found for this time, further searches end after their first attempt.
  static constexpr Duration kSearchTimeout = std::chrono::minutes(5);

  // The nodes that may have an actor. The functions must not block.
  struct Members {
    // Returns the remoting addresses of those that are present, including this node and GoAkt (Go)
    // nodes.
    std::function<std::vector<std::string>()> present = [] { return std::vector<std::string>(); };
    // SplitBrainResolver::is_settled, if the store can lose records: no other node can continue
    // with an actor.
    std::function<bool()> are_complete = [] { return true; };
  };

  // What the locators and the uncertain moves of a node share.
  struct Environment {
    std::shared_ptr<Registry> registry;
    Clock& clock;
    Members members;
    // Runs the task after the delay.
    std::function<void(Duration delay, std::function<void()> task)> after;
    // Asks the node of the address, which may be this one, whether the actor runs there or waits
    // there for the end of a move. An error means that this is not known yet.
    std::function<void(const Address& actor, Registry::Callback<bool> done)> has_actor;
    // Returns the number of times that the connection of tells to that node has been lost.
    std::function<std::uint64_t(const Address& actor)> lost_connections;
  };

  // `expected` is the target of the move, or its source if the actor has failed to move here.
  ActorLocator(std::shared_ptr<const Environment> environment, Address expected);

  // Calls `done` once, on any thread, possibly before it returns. Call it again only after that.
  // Errors: actor_not_found if the actor has ended, request_timeout after kSearchTimeout.
  void locate(Done done);

  // Returns true if messages may still go to the last result of locate().
  bool is_confirmed() const;
  // That node has failed to respond. It must confirm again.
  void forget_confirmation();

 private:
  struct Confirmation {
    Address actor;
    TimePoint valid_until = TimePoint::min();
    // At the time of the question.
    std::uint64_t lost_connections = 0;
  };

  Address last_confirmed() const;
  // `was_denied`: all members have just denied having the actor.
  void look_up(bool was_denied, Done done);
  void on_record(const Result<Address>& record, bool was_denied, const Done& done);
  // Asks them one by one. `may_have_ended`: the actor has no record, and the nodes before have
  // denied having it.
  void ask_nodes(std::vector<std::string> nodes, bool may_have_ended, const Done& done);
  // Ends the search if that node has the actor. Otherwise reports whether the node has denied it.
  void ask(const Address& actor, const Done& done, std::function<void(bool)> otherwise);
  void retry(const Done& done);
  void finish(Result<Address> result, const Done& done);

  const std::shared_ptr<const Environment> environment_;
  const std::string name_;

  // The first and the last of a series of attempts that have failed. Only the current search uses
  // them.
  std::optional<TimePoint> first_miss_;
  TimePoint last_miss_{};

  mutable Mutex mutex_;
  // At first it names the expected node, and is not valid.
  Confirmation last_ GOAKT_GUARDED_BY(mutex_);
};

}  // namespace goakt::cluster
