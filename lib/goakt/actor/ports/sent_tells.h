#pragma once

#include "goakt/actor/message/envelope.h"
#include "goakt/actor/pid.h"
#include "goakt/base/clock.h"
#include "goakt/base/mutex.h"

#include <cstddef>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

namespace goakt::internal {

class System;
struct Cell;

// Records where the tells of this node's actors wait outside a mailbox, so that a sender which
// moves does not overtake them (docs/internals/moves.md#the-tells-of-a-sender-that-moves). A sender
// is a whole tree, or a grain with its children, and is named by its top_level_path(). Thread-safe.
class SentTells {
 public:
  // Keeps the sender from leaving this node while it exists.
  using Hold = std::shared_ptr<const void>;

  explicit SentTells(System& system) : system_(system) {}

  // For a message that waits for its receiver to be found. Returns null unless it is a tell of a
  // sender that may move.
  Hold hold(const Message& message);
  // For a tell that waits on another node. Returns null unless that address is one of this node.
  Hold hold_address(std::string_view sender);
  bool is_held(const std::string& sender) const;

  // For a message to an actor that is moving. Its sender cannot wait for it, because the receiver
  // may be waiting for the sender in turn.
  void note_moving_receiver(const Envelope& message, const Pid& receiver);
  // Returns the paths of the recent ones.
  std::vector<std::string> moving_receivers_of(const std::string& sender) const;

 private:
  struct Sender {
    std::weak_ptr<const void> hold;
    // By their paths, with the time at which they are forgotten.
    std::map<std::string, TimePoint> moving_receivers;
  };

  static constexpr std::size_t kMinPruneSize = 256;

  // Returns an empty text if the order of that message does not depend on a move.
  std::string name_of_sender(const Envelope& message) const;
  Hold hold_name(const std::string& sender);
  Sender& entry_of(const std::string& sender) GOAKT_REQUIRES(mutex_);

  System& system_;
  mutable Mutex mutex_;
  std::map<std::string, Sender> senders_ GOAKT_GUARDED_BY(mutex_);
  std::size_t prune_size_ GOAKT_GUARDED_BY(mutex_) = kMinPruneSize;
};

// Stands for all tells of a tree or a grain that has stopped. Not thread-safe.
class TellMark {
 public:
  explicit TellMark(const Cell& top);

  // Returns true if each of them has reached a mailbox or has become a dead letter.
  bool is_reached();

 private:
  System* system_;
  std::string sender_;
  // Empty while some of the tells have not got as far as remoting.
  std::function<bool()> have_arrived_;
};

}  // namespace goakt::internal
