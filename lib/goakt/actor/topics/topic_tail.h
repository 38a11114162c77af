#pragma once

#include "goakt/actor/message/envelope.h"
#include "goakt/actor/pid.h"
#include "goakt/base/export.h"
#include "goakt/base/result.h"

#include <chrono>
#include <cstdint>
#include <memory>
#include <string_view>
#include <vector>

namespace goakt {

class ActorSystem;

namespace internal {
struct TopicRecord;
}

// Records the messages that are published to a topic while this object exists. For tools: it counts
// as a subscriber, but not as a user's actor. At most 1,024 messages are kept; older ones are
// dropped and counted. Thread-safe.
class GOAKT_INTERNAL_API TopicTail {
 public:
  // Error: actor_system_not_started.
  [[nodiscard]] static Result<std::unique_ptr<TopicTail>> open(ActorSystem& system,
                                                               std::string_view topic);
  ~TopicTail();
  TopicTail(const TopicTail&) = delete;
  TopicTail& operator=(const TopicTail&) = delete;

  // Returns the messages recorded since the last call. Blocks up to `wait` for the first one.
  std::vector<Message> take(std::chrono::milliseconds wait);
  // Number of recorded messages that were dropped.
  std::uint64_t dropped() const;

  // Returns false when the actor system has stopped.
  bool is_open() const { return actor_.is_running(); }

 private:
  explicit TopicTail(std::shared_ptr<internal::TopicRecord> record) : record_(std::move(record)) {}

  const std::shared_ptr<internal::TopicRecord> record_;
  Pid actor_;
};

}  // namespace goakt
