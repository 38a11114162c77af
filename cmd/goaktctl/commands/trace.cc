#include "command.h"
#include "exit_codes.h"
#include "goakt/base/formats/counted.h"
#include "requests/query.h"
#include "requests/receiver.h"
#include "requests/stream.h"
#include "session.h"

#include <memory>

namespace goaktctl {

std::vector<Command> trace_commands() {
  struct Options {
    std::string name;
    std::chrono::milliseconds time{10'000};
    std::int64_t max_messages = 1'000;
    bool bodies = false;
  };

  auto o = std::make_shared<Options>();
  return {{
      .noun = "trace",
      .summary = "Print the messages that an actor or grain handles; waits for an inactive grain",
      .http = "POST /v1/trace",
      .examples = {"goaktctl trace order-7",
                   "goaktctl trace order-7 --duration 1m --limit 100 --bodies -o ndjson"},
      .flags = {receiver_argument(o->name),
                {"--duration", &o->time, "duration of the trace"},
                {"--limit", &o->max_messages, "maximum number of messages"},
                {"--bodies", &o->bodies, "include message bodies"}},
      .run = [o](Session& session) -> int {
        const Json body = {{"actor", actor_or_grain(o->name)},
                           {"forMs", o->time.count()},
                           {"max", o->max_messages},
                           {"bodies", o->bodies}};
        Schema schema = schema_of("trace");
        if (o->bodies) schema.fields.back().only_wide = false;
        bool is_broken = false;
        std::uint64_t count = 0;
        const int exit = follow(session, {"POST", "/v1/trace", body.dump(), "application/json", {}},
                                AtEnd::finish, [&](const Json& entry) {
                                  print_stream_object(session, schema, entry);
                                  ++count;
                                  is_broken = !session.out().flush();
                                  return !is_broken;
                                });
        if (is_broken) return Exit::broken_pipe;
        if (exit == Exit::ok && !session.settings().on("dry-run"))
          session.info(goakt::counted(count, "message"));
        return exit;
      },
      .exits = {Exit::not_found, Exit::unsupported},
      .only_observes = true,
  }};
}

}  // namespace goaktctl
