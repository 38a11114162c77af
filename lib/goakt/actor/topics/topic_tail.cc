#include "goakt/actor/topics/topic_tail.h"

#include "goakt/actor/internal/receive_access.h"
#include "goakt/actor/internal/spawn.h"
#include "goakt/actor/internal/system.h"
#include "goakt/actor/messages.h"
#include "goakt/base/limits.h"
#include "goakt/base/mutex.h"
#include "goakt/base/uuid.h"

#include <string>
#include <utility>

namespace goakt {

namespace internal {

struct TopicRecord {
  static constexpr std::size_t kKept = 1'024;

  Mutex mutex;
  SequenceRing<Message> messages GOAKT_GUARDED_BY(mutex){kKept};

  void add(Message message) {
    MutexLock lock(mutex);
    if (messages.add(std::move(message))) count_limit(Limit::topic_tail);
  }
};

namespace {

// Subscribes to a topic on behalf of a TopicTail, and stores a copy of each published message for
// the TopicTail to read.
class TopicRecorder final : public Actor {
 public:
  TopicRecorder(std::shared_ptr<TopicRecord> record, std::string topic)
      : record_(std::move(record)), topic_(std::move(topic)) {}

  Status pre_start(Context& ctx) override {
    ctx.subscribe(topic_);
    return {};
  }

  void receive(ReceiveContext& ctx) override {
    if (ctx.message<PostStart>() != nullptr) return;
    Message whole(ReceiveAccess::envelope(ctx));
    auto copy = whole.copy();
    static_cast<void>(whole.release());  // owned by the runtime
    if (copy) record_->add(*std::move(copy));
  }

 private:
  const std::shared_ptr<TopicRecord> record_;
  const std::string topic_;
};

}  // namespace

}  // namespace internal

Result<std::unique_ptr<TopicTail>> TopicTail::open(ActorSystem& system, std::string_view topic) {
  internal::System& runtime = internal::System::of(system);
  if (!runtime.running()) return fail(ErrorCode::actor_system_not_started);
  auto record = std::make_shared<internal::TopicRecord>();
  std::unique_ptr<TopicTail> tail(new TopicTail(record));
  const std::string name = Uuid::random().to_string();
  SpawnOptions options{.relocatable = false};
  auto spec =
      internal::spec_of<internal::TopicRecorder>(options, std::move(record), std::string(topic));
  GOAKT_TRY(tail->actor_,
            internal::spawn_actor(runtime, {runtime.user, name, std::move(spec), std::move(options),
                                            internal::kInternal}));
  return tail;
}

TopicTail::~TopicTail() {
  if (actor_) static_cast<void>(actor_.stop());
}

RingPage<Message> TopicTail::take() {
  MutexLock lock(record_->mutex);
  return record_->messages.take();
}

}  // namespace goakt
