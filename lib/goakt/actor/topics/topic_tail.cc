#include "goakt/actor/topics/topic_tail.h"

#include "goakt/actor/internal/receive_access.h"
#include "goakt/actor/internal/spawn.h"
#include "goakt/actor/internal/system.h"
#include "goakt/actor/messages.h"
#include "goakt/base/limits.h"
#include "goakt/base/mutex.h"
#include "goakt/base/uuid.h"

#include <deque>
#include <iterator>
#include <string>
#include <utility>

namespace goakt {

namespace internal {

struct TopicRecord {
  static constexpr std::size_t kKept = 1'024;

  Mutex mutex;
  CondVar added;
  std::deque<Message> messages GOAKT_GUARDED_BY(mutex);
  std::uint64_t dropped GOAKT_GUARDED_BY(mutex) = 0;

  void add(Message message) {
    {
      MutexLock lock(mutex);
      if (at_limit(Limit::topic_tail, messages.size() >= kKept)) {
        messages.pop_front();
        ++dropped;
      }
      messages.push_back(std::move(message));
    }
    added.notify_one();
  }
};

namespace {

// The subscriber behind a TopicTail.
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

std::vector<Message> TopicTail::take(std::chrono::milliseconds wait) {
  MutexLock lock(record_->mutex);
  record_->added.wait_for(
      lock, wait, [this]() GOAKT_REQUIRES(record_->mutex) { return !record_->messages.empty(); });
  std::vector<Message> taken(std::make_move_iterator(record_->messages.begin()),
                             std::make_move_iterator(record_->messages.end()));
  record_->messages.clear();
  return taken;
}

std::uint64_t TopicTail::dropped() const {
  MutexLock lock(record_->mutex);
  return record_->dropped;
}

}  // namespace goakt
