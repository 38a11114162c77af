#pragma once

#include <cstddef>
#include <string>

// Publish and subscribe. An actor subscribes to a topic with ctx.subscribe() and then gets the
// messages that ctx.publish() and ActorSystem::publish() send to it, on any node of the cluster.
// The sender of these messages is the topic actor of the subscriber's node.
namespace goakt {

// The options for publishing a message to a topic.
struct PublishOptions {
  // The deduplication id, for messages that may be published again after an error or a restart.
  // Within SystemOptions::message_retention, a subscriber gets only the first message with the same
  // id, topic and publisher. All code outside actors counts as one publisher. If the id is empty,
  // every message is delivered.
  std::string id = {};
};

// A topic that actors of this node have subscribed to.
struct TopicInfo {
  std::string name;             // as passed to subscribe()
  std::size_t subscribers = 0;  // on this node
};

// The number of subscribers to one topic, as ActorSystem::topic_stats returns it.
struct TopicStats {
  std::size_t subscribers = 0;  // on this node
  std::size_t nodes = 0;        // nodes that have subscribers, this one included
};

}  // namespace goakt
