#include "goakt/stream/topic.h"

#include "goakt/actor/actor.h"
#include "goakt/actor/messages.h"
#include "goakt/base/uuid.h"
#include "goakt/stream/runtime/stream_actor.h"

namespace goakt::internal {

namespace {

class TopicListener final : public Actor {
 public:
  TopicListener(std::string topic, TopicSubscriber::Receive receive)
      : topic_(std::move(topic)), receive_(std::move(receive)) {}

  Status pre_start(Context& ctx) override {
    ctx.subscribe(topic_);
    return {};
  }

  void receive(ReceiveContext& ctx) override { receive_(ctx); }

 private:
  const std::string topic_;
  const TopicSubscriber::Receive receive_;
};

}  // namespace

TopicSubscriber::~TopicSubscriber() {
  if (actor_) static_cast<void>(actor_.stop());
}

Status TopicSubscriber::start(ActorSystem& system, std::string topic, Receive receive) {
  GOAKT_TRY(actor_,
            spawn_local<TopicListener>(system, "GoAktTopicStream-" + Uuid::random().to_string(), {},
                                       std::move(topic), std::move(receive)));
  return {};
}

}  // namespace goakt::internal
