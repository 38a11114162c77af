#include "command.h"
#include "exit_codes.h"
#include "requests/message_flags.h"
#include "requests/nodes.h"
#include "requests/object.h"
#include "requests/paging.h"
#include "requests/query.h"
#include "requests/stream.h"
#include "session.h"

#include <memory>

namespace goaktctl {

namespace {

std::string topic_target(const std::string& topic, std::string_view rest = {}) {
  return item_target("/v1/topics", topic, rest);
}

Flag topic_flag(std::string& topic) {
  return {"TOPIC", &topic, "name of the topic", true, "@topic"};
}

Command topic_list_command() {
  auto paging = std::make_shared<Paging>();
  return {
      .noun = "topic",
      .verb = "list",
      .summary = "List the topics that actors have subscribed to, with a row for each node",
      .http = "GET /v1/topics",
      .examples = {"goaktctl topic list"},
      .flags = with_list_flags({}, *paging),
      .nodes = several_nodes(paging->nodes),
      .run = [paging](Session& session) -> int {
        // Nodes are counted for single topics only, because all of them must be asked.
        return print_cluster_pages(session, without_column(schema_of("topic"), "nodes"),
                                   Query("/v1/topics"), *paging);
      },
      .exits = {Exit::partial},
  };
}

Command topic_get_command() {
  auto topic = std::make_shared<std::string>();
  return {
      .noun = "topic",
      .verb = "get",
      .summary = "Show a topic and on how many nodes it has subscribers",
      .http = "GET /v1/topics/{topic}",
      .examples = {"goaktctl topic get news"},
      .flags = {topic_flag(*topic)},
      .run = [topic](Session& session) -> int {
        return get_object(session, schema_of("topic"), topic_target(*topic));
      },
      .exits = {Exit::not_found},
  };
}

Command topic_publish_command() {
  struct Options {
    std::string topic, id;
    MessageFlags message;
  };

  auto o = std::make_shared<Options>();
  std::vector<Flag> flags = {topic_flag(o->topic),
                             {"--idempotency-key", &o->id,
                              "deduplication key: for two minutes, further messages with this key "
                              "are dropped, whichever node publishes them"}};
  for (Flag& flag : o->message.flags()) flags.push_back(std::move(flag));
  return {
      .noun = "topic",
      .verb = "publish",
      .summary = "Publish a message to the subscribers of a topic on all nodes",
      .http = "POST /v1/topics/{topic}/messages",
      .examples = {"goaktctl topic publish news --string hi"},
      .flags = std::move(flags),
      .run = [o](Session& session) -> int {
        std::string error;
        auto body = o->message.document(error);
        if (!body) return session.usage(error);
        if (!o->id.empty()) (*body)["id"] = o->id;
        int exit = Exit::ok;
        const auto response = session.send(
            {"POST", topic_target(o->topic, "/messages"), body->dump(), "application/json", {}},
            exit);
        if (response && session.out().is_table())
          session.out().raw("published\n");
        else if (response)
          session.out().document(*response);
        return exit;
      },
      .takes_node = false,
      .prints = Prints::document,
  };
}

Command topic_tail_command() {
  auto topic = std::make_shared<std::string>();
  return {
      .noun = "topic",
      .verb = "tail",
      .summary = "Print messages as they are published to a topic",
      .http = "GET /v1/topics/{topic}/stream",
      .examples = {"goaktctl topic tail news"},
      .flags = {topic_flag(*topic)},
      .run = [topic](Session& session) -> int {
        return follow(session, {"GET", topic_target(*topic, "/stream"), {}, {}, {}}, AtEnd::finish,
                      [&](const Json& message) {
                        print_stream_object(session, schema_of("publication"), message);
                        return session.out().flush();
                      });
      },
      .takes_node = false,
  };
}

}  // namespace

std::vector<Command> topic_commands() {
  return {topic_list_command(), topic_get_command(), topic_publish_command(), topic_tail_command()};
}

}  // namespace goaktctl
