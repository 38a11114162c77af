#include "goakt/actor/messages.h"
#include "goakt/actor/topics/recent_keys.h"
#include "tests/unit/actor/scripted.h"

namespace topics_test {

using namespace goakt;
using namespace goakt::testing;
using namespace std::chrono_literals;

namespace {

struct Pinned {  // cannot be copied
  std::unique_ptr<int> value;
};

// Subscribes when it starts, and records the messages with their sender.
class Reader final : public Actor {
 public:
  Reader(Journal* journal, bool fails) : journal_(journal), fails_(fails) {}

  Status pre_start(Context& ctx) override {
    ctx.subscribe("news");
    ctx.subscribe("news");
    return fails_ ? fail(ErrorCode::invalid_argument) : Status();
  }

 private:
  void note(const Note& m, ReceiveContext& ctx) {
    journal_->write(m.text + "@" + std::string(ctx.self().name()) + "<" +
                    std::string(ctx.sender().name()));
  }

  void act(const Do& m, ReceiveContext& ctx) { m.run(ctx); }

  Journal* const journal_;
  const bool fails_;

 public:
  static constexpr auto handles = handlers(&Reader::note, &Reader::act);
};

template <class F>
void act(Stage& stage, const Pid& pid, F function) {
  REQUIRE(pid.tell(Do{function}));
  stage.system.run();
}

void subscribe(Stage& stage, const Pid& pid, const std::string& topic) {
  act(stage, pid, [topic](ReceiveContext& ctx) { ctx.subscribe(topic); });
}

// Publishes a text and returns what the subscribers record.
std::string published(Stage& stage, const std::string& topic, const std::string& text,
                      const PublishOptions& options = {}) {
  CHECK(stage.system->publish(topic, Note{text}, options));
  stage.system.run();
  return stage.journal.read();
}

// "NAME:SUBSCRIBERS ..."
std::string topics(const Stage& stage) {
  std::string text;
  for (const TopicInfo& topic : stage.system->topics())
    text += (text.empty() ? "" : " ") + topic.name + ":" + std::to_string(topic.subscribers);
  return text;
}

}  // namespace

TEST_CASE("subscribers get what actors and other threads publish, from the topic actor") {
  Stage stage;
  const Pid publisher = stage.spawn("publisher");
  REQUIRE(stage.system->spawn<Reader>("a", {}, &stage.journal, false));
  stage.journal.read();
  CHECK(published(stage, "news", "one") == "one@a<GoAktTopicActor");
  act(stage, publisher, [](ReceiveContext& ctx) {
    ctx.publish("news", Note{"two"});
    ctx.publish("news", Note{"three"});
    ctx.publish("weather", Note{"four"});
  });
  CHECK(stage.journal.read() == "two@a<GoAktTopicActor three@a<GoAktTopicActor");
  CHECK(stage.system.dead_letters().empty());
}

TEST_CASE("subscriptions end with unsubscribe, a stop and a failed start, but not with a restart") {
  Stage stage;
  const Pid a = stage.spawn("a");
  const Pid b = stage.spawn("b");
  for (const Pid& pid : {a, b}) subscribe(stage, pid, "news");
  subscribe(stage, a, "weather");
  CHECK(topics(stage) == "news:2 weather:1");
  stage.journal.read();
  CHECK(published(stage, "news", "both") == "both both");

  act(stage, a, [](ReceiveContext& ctx) {
    ctx.unsubscribe("weather");
    ctx.unsubscribe("weather");
    ctx.unsubscribe("unknown");
  });
  CHECK(topics(stage) == "news:2");
  REQUIRE(a.restart());
  stage.system.run();
  stage.journal.read();
  CHECK(published(stage, "news", "after") == "after after");

  REQUIRE(a.stop());
  stage.system.run();
  CHECK(topics(stage) == "news:1");
  REQUIRE(b.stop());
  CHECK(!stage.system->spawn<Reader>("c", {}, &stage.journal, true));
  stage.system.run();
  CHECK(topics(stage) == "");
  stage.journal.read();
  CHECK(published(stage, "news", "nobody") == "");
  CHECK(stage.system.dead_letters().empty());
}

TEST_CASE("a message that is published again with its id is delivered once within two minutes") {
  Stage stage;
  const Pid a = stage.spawn("a");
  subscribe(stage, a, "news");
  subscribe(stage, a, "weather");
  stage.journal.read();
  CHECK(published(stage, "news", "one", {.id = "1"}) == "one");
  CHECK(published(stage, "news", "again", {.id = "1"}) == "");
  CHECK(published(stage, "news", "other-id", {.id = "2"}) == "other-id");
  CHECK(published(stage, "weather", "other-topic", {.id = "1"}) == "other-topic");
  act(stage, a, [](ReceiveContext& ctx) { ctx.publish("news", Note{"other-actor"}, {.id = "1"}); });
  CHECK(stage.journal.read() == "other-actor");

  stage.system.advance(119s);
  CHECK(published(stage, "news", "again", {.id = "1"}) == "");
  stage.system.advance(1s);
  CHECK(published(stage, "news", "later", {.id = "1"}) == "later");
}

TEST_CASE("the memory for duplicates is limited: the oldest keys are forgotten first") {
  internal::RecentKeys recent(2min, 3);
  const TimePoint now{};
  for (std::uint64_t key = 1; key <= 4; ++key) CHECK(recent.add(key, now));
  CHECK(recent.size() == 3);
  for (std::uint64_t key = 2; key <= 4; ++key) CHECK(!recent.add(key, now));
  CHECK(recent.add(1, now));
  CHECK(recent.size() == 3);
}

TEST_CASE("a full mailbox holds up neither the publisher nor the other subscribers") {
  Stage stage;
  const Pid slow = stage.spawn("slow", {.mailbox = Mailbox::bounded(1)});
  const Pid quick = stage.spawn("quick");
  for (const Pid& pid : {slow, quick}) subscribe(stage, pid, "news");
  stage.journal.read();
  stage.system.dead_letters();
  CHECK(stage.system->publish("news", Note{"one"}));
  CHECK(stage.system->publish("news", Note{"two"}));
  stage.system.run();
  std::string handled = stage.journal.read();
  CHECK(std::count(handled.begin(), handled.end(), ' ') == 2);
  CHECK(stage.system.dead_letters() ==
        std::vector<std::string>{"GoAktTopicActor -> slow: mailbox is full"});
}

TEST_CASE("messages of a subscriber that stops, or is suspended, become dead letters") {
  Stage stage;
  const Pid a = stage.spawn("a");
  const Pid b = stage.spawn("b");
  for (const Pid& pid : {a, b}) subscribe(stage, pid, "news");
  REQUIRE(b.tell(fails("test.Unknown")));  // an error without a rule
  stage.system.run();
  REQUIRE(b.is_suspended());
  stage.system.dead_letters();
  CHECK(stage.system->publish("news", Note{"one"}));
  REQUIRE(a.stop());
  stage.system.run();
  CHECK(stage.system.dead_letters() ==
        std::vector<std::string>{"GoAktTopicActor -> b: actor is suspended",
                                 "GoAktTopicActor -> a: actor is not alive"});
}

TEST_CASE("a message that cannot be copied is an error, or a dead letter of the actor") {
  Stage stage;
  const Pid a = stage.spawn("a");
  subscribe(stage, a, "news");
  const Status refused = stage.system->publish("news", Pinned{});
  REQUIRE(!refused);
  CHECK(refused.error().is(ErrorCode::invalid_message));
  CHECK(!stage.system->publish("news", Message()));
  CHECK(stage.system.dead_letters().empty());
  act(stage, a, [](ReceiveContext& ctx) { ctx.publish("news", Pinned{}); });
  const auto letters = stage.system.dead_letters();
  REQUIRE(letters.size() == 1);
  CHECK(letters[0].starts_with("a -> GoAktTopicActor: invalid message"));
}

TEST_CASE("without a cluster, the statistics of a topic are those of this node") {
  Stage stage;
  auto stats = stage.system->topic_stats("news", 1s);
  REQUIRE(stats);
  CHECK(stats->subscribers == 0);
  CHECK(stats->nodes == 0);
  for (const char* name : {"a", "b"}) subscribe(stage, stage.spawn(name), "news");
  stats = stage.system->topic_stats("news", 1s);
  REQUIRE(stats);
  CHECK(stats->subscribers == 2);
  CHECK(stats->nodes == 1);
  REQUIRE(stage.system->stop());
  CHECK(!stage.system->topic_stats("news", 1s));
  CHECK(!stage.system->publish("news", Note{"late"}));
}

}  // namespace topics_test
