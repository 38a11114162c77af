#pragma once

#include "goakt/actor/internal/cell/cell.h"
#include "goakt/actor/internal/hooks.h"
#include "goakt/actor/internal/pid_set.h"
#include "goakt/actor/message/envelope.h"
#include "goakt/actor/pid.h"
#include "goakt/actor/topic.h"
#include "goakt/actor/topics/recent_keys.h"
#include "goakt/base/mutex.h"
#include "goakt/base/result.h"

#include <cstddef>
#include <initializer_list>
#include <map>
#include <string>
#include <string_view>
#include <vector>

namespace goakt::internal {

class System;

// Keeps track of which actors of this node subscribe to each topic, and delivers published messages
// to them. The thread that publishes a message also puts it into the subscribers' mailboxes, so the
// messages of one publisher stay in order. Thread-safe, except where a method says otherwise.
class Topics final : public Feature {
 public:
  explicit Topics(System& system);

  void on_start() override;

  // The system actor that is the sender of published messages.
  Cell& actor() const { return *actor_; }

  // For the thread that runs the actor's turn or spawns it.
  void subscribe(Cell& cell, std::string_view topic);
  void unsubscribe(Cell& cell, std::string_view topic);
  static std::vector<std::string> subscribed_by(const Cell& cell);

  // Sends a message to the subscribers on this and all other nodes. Errors: those of
  // ActorSystem::publish.
  Status publish(const Pid& publisher, std::string_view topic, Message message,
                 const PublishOptions& options);
  // Sends a copyable message to the subscribers on this node.
  void deliver(std::string_view topic, Message message);
  // Returns false if it was called with the same texts within SystemOptions::message_retention. For
  // a message with an id, these are its publisher, topic and id.
  bool is_first(std::initializer_list<std::string_view> identity);

  std::size_t subscribers(std::string_view topic) const;
  std::vector<TopicInfo> list() const;

 private:
  struct Subscriptions;

  void publish_now(const Pid& publisher, std::string_view topic, Message message,
                   const PublishOptions& options);
  void remove(const Pid& subscriber, std::string_view topic) GOAKT_REQUIRES(mutex_);

  System& system_;
  Cell* actor_ = nullptr;  // set by on_start()
  mutable Mutex mutex_;
  std::map<std::string, PidSet, std::less<>> subscribers_ GOAKT_GUARDED_BY(mutex_);
  RecentKeys recent_ GOAKT_GUARDED_BY(mutex_);
};

Topics& topics_of(const System& system);

// Error: invalid_message if the message is empty or cannot be copied.
Status check_publishable(const Message& message);

}  // namespace goakt::internal
