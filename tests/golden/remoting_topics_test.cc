// Sends recorded messages of GoAkt's topic actor to a node with subscribers.

#include "goakt/actor/topics/topic_tail.h"
#include "tests/golden/golden.h"
#include "tests/golden/remoting_nodes.h"

#include <google/protobuf/wrappers.pb.h>

namespace remoting_topics_test {

using namespace goakt;
using google::protobuf::StringValue;

TEST_CASE("a message that GoAkt has published reaches the subscribers once") {
  net::LoopGroup loops;
  {
    golden::Node node(21501, loops);
    auto tail = TopicTail::open(node.system(), "news");
    REQUIRE(tail);
    for (const auto& vector : golden::load("remoting", "vectors.jsonl")) {
      if (vector["name"] != "topic.publish.request") continue;
      const std::string frame = golden::from_hex(vector["frame_hex"].get<std::string>());
      std::string other = frame;  // of the same length, but not a duplicate
      other.replace(other.rfind("hello"), 5, "world");
      const auto received =
          golden::exchange(loops.make(), node, {frame, frame, other}, golden::Until::response, 3);
      CHECK(received.frames.size() == 3);
      std::string texts;
      while (!texts.ends_with("world"))
        for (const auto& [id, message] : (*tail)->take().entries)
          texts += " " + message.get()->as<StringValue>()->value();
      CHECK(texts == " hello world");
    }
  }
  loops.stop();
}

}  // namespace remoting_topics_test
