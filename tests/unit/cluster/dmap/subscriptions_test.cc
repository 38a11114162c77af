#include "goakt/cluster/dmap/subscriptions.h"

#include "goakt/cluster/dmap/events.h"
#include "goakt/cluster/dmap/resp.h"

#include <doctest/doctest.h>

#include <string>

namespace subscriptions_test {

using namespace goakt;
using namespace goakt::dmap;

namespace {

struct Subscriber {
  std::string received;
  Subscriptions::Send send = [this](std::string_view bytes) { received += bytes; };
};

}  // namespace

TEST_CASE("subscribers get the messages of their channels and patterns") {
  Subscriptions subscriptions;
  Subscriber channel;
  Subscriber pattern;
  CHECK(subscriptions.subscribe("news", &channel.send));
  CHECK(!subscriptions.subscribe("news", &channel.send));
  CHECK(subscriptions.subscribe_pattern("n*", &pattern.send));
  CHECK(subscriptions.publish("news", "hello") == 2);
  CHECK(subscriptions.publish("nothing", "x") == 1);
  CHECK(subscriptions.publish("other", "x") == 0);
  CHECK(channel.received == encode_request({"message", "news", "hello"}));
  CHECK(pattern.received == encode_request({"pmessage", "n*", "news", "hello"}) +
                                encode_request({"pmessage", "n*", "nothing", "x"}));
}

TEST_CASE("a subscription ends with unsubscribe or with its subscriber") {
  Subscriptions subscriptions;
  Subscriber a;
  Subscriber b;
  for (auto* const subscriber : {&a, &b}) {
    subscriptions.subscribe("one", &subscriber->send);
    subscriptions.subscribe_pattern("*", &subscriber->send);
  }
  subscriptions.subscribe("two", &a.send);
  CHECK(subscriptions.subscribers("one") == 2);
  CHECK(subscriptions.subscribers("none") == 0);
  CHECK(subscriptions.channels("") == std::vector<std::string>{"one", "two"});
  CHECK(subscriptions.channels("t*") == std::vector<std::string>{"two"});
  subscriptions.remove(&a.send);
  CHECK(subscriptions.channels("") == std::vector<std::string>{"one"});
  CHECK(subscriptions.patterns() == 1);
  CHECK(subscriptions.unsubscribe("one", &b.send));
  CHECK(!subscriptions.unsubscribe("one", &b.send));
  CHECK(subscriptions.unsubscribe_pattern("*", &b.send));
  CHECK(subscriptions.patterns() == 0);
  CHECK(subscriptions.publish("one", "x") == 0);
}

TEST_CASE("patterns have wildcards and escaped characters") {
  Subscriptions subscriptions;
  Subscriber subscriber;
  subscriptions.subscribe("a*b?c", &subscriber.send);
  const auto matches = [&](std::string_view pattern) {
    return subscriptions.channels(pattern).size() == 1;
  };
  for (const auto* const pattern :
       {"*", "a*", "*c", "a*b?c", "?????", "a\\*b\\?c", "*b*", "**c**", "*?c", "a*b?c*"})
    CHECK_MESSAGE(matches(pattern), pattern);
  for (const auto* const pattern :
       {"a", "????", "??????", "a\\*b\\xc", "*b", "a*d", "a*b?c\\", "\\a\\?*", "a*b?c?", "A*"})
    CHECK_MESSAGE(!matches(pattern), pattern);
}

TEST_CASE("events are valid JSON whatever the metadata contains") {
  const auto member = MemberRecord::make("n", 1, "a\"\\\n<b>");
  CHECK(node_left_event({"s", -1}, member) ==
        R"({"timestamp":-1,"source":"s","kind":"node-left-event","node_left":"n",)"
        R"("node_meta":"a\"\\\n\u003cb\u003e"})");
}

}  // namespace subscriptions_test
