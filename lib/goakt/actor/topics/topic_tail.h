#pragma once

#include "goakt/actor/message/envelope.h"
#include "goakt/actor/pid.h"
#include "goakt/base/export.h"
#include "goakt/base/result.h"
#include "goakt/base/sequence_ring.h"

#include <memory>
#include <string_view>

namespace goakt {

class ActorSystem;

namespace internal {
struct TopicRecord;
}

// Records the messages that are published to a topic, for as long as this object exists. It is
// meant for diagnostic tools. It receives the messages through an internal actor, which counts as a
// subscriber of the topic, but not as one of the application's actors. At most 1,024 messages are
// kept; older ones are dropped and counted. Thread-safe.
class GOAKT_INTERNAL_API TopicTail {
 public:
  // Error: actor_system_not_started.
  [[nodiscard]] static Result<std::unique_ptr<TopicTail>> open(ActorSystem& system,
                                                               std::string_view topic);
  ~TopicTail();
  TopicTail(const TopicTail&) = delete;
  TopicTail& operator=(const TopicTail&) = delete;

  // Returns the messages recorded since the last call. Their numbers show which were dropped.
  RingPage<Message> take();

  // Returns false when the actor system has stopped.
  bool is_open() const { return actor_.is_running(); }

 private:
  explicit TopicTail(std::shared_ptr<internal::TopicRecord> record) : record_(std::move(record)) {}

  const std::shared_ptr<internal::TopicRecord> record_;
  Pid actor_;
};

}  // namespace goakt
