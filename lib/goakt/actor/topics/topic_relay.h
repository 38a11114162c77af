#pragma once

#include "goakt/actor/message/envelope.h"
#include "goakt/actor/pid.h"
#include "goakt/base/result.h"

#include <chrono>
#include <cstddef>
#include <string_view>

namespace goakt {

class ReceiveContext;

// A message that has been published to a topic, in the form in which it is relayed to other nodes.
struct Publication {
  std::string_view topic;
  std::string_view id;  // PublishOptions::id
  // The address of the actor, or the name of the no-sender: the same on all nodes. Empty if there
  // is no id.
  std::string_view publisher;
  const Message& message;
  // This node knows a message with the same identity. It is sent again, because some nodes may not
  // have received it, but only to those that drop duplicates.
  bool is_repeated = false;
};

// The interface through which this node exchanges published messages with the other nodes of its
// cluster. The class RemoteTopics in cluster/topics/ implements it. Only count_nodes() may block.
// Thread-safe.
class TopicRelay {
 public:
  TopicRelay() = default;
  TopicRelay(const TopicRelay&) = delete;
  TopicRelay& operator=(const TopicRelay&) = delete;
  virtual ~TopicRelay() = default;

  // Sends a message to the topic actors of all other nodes. `topic_actor` is that of this node.
  // What cannot be sent becomes a dead letter.
  virtual void publish(const Publication& publication, const Pid& topic_actor) = 0;
  // Handles a message to the topic actor of this node, in that actor's turn. Passes published
  // messages to RemoteAccess::deliver_published.
  virtual void receive(ReceiveContext& ctx) = 0;
  // Returns how many other nodes have subscribers of the topic. Error: that of the first node that
  // does not respond within `timeout`.
  virtual Result<std::size_t> count_nodes(std::string_view topic,
                                          std::chrono::nanoseconds timeout) = 0;
};

}  // namespace goakt
