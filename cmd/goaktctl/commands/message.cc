#include "command.h"
#include "commands/send_file.h"
#include "exit_codes.h"
#include "interrupt.h"
#include "output/text.h"
#include "requests/message_flags.h"
#include "requests/query.h"
#include "session.h"

#include <memory>
#include <thread>
#include <unistd.h>

namespace goaktctl {

namespace {

constexpr std::string_view kKeyHelp =
    "key of the request: for ten minutes, a request with the same key and message is not executed "
    "again, and gets the first response; a durable actor recognizes it at any node, for "
    "state.key-retention";

std::optional<Json> post_message(Session& session, std::string target, const Json& body,
                                 std::string key, int& exit) {
  goakt::admin::Call call{"POST", std::move(target), body.dump(), "application/json", {}};
  if (!key.empty()) call.headers.push_back({std::string(goakt::admin::kKeyHeader), std::move(key)});
  return session.send(std::move(call), exit);
}

Command send_command() {
  struct Options {
    std::string name, file, key;
    std::int64_t count = 1;
    std::int64_t rate = 0;
    MessageFlags body;
  };

  auto o = std::make_shared<Options>();
  std::vector<Flag> flags = {
      {"NAME", &o->name, "name of the receiving actor; not allowed with -f", false, "@actor"},
      {"-f,--file", &o->file,
       "file with one JSON object per line, or - for stdin: {\"to\": NAME, \"type\": TYPE, "
       "\"message\": JSON}; an ask also has \"ask\": its timeout in milliseconds",
       false, "@file", true},
      {"--count", &o->count, "number of times the message is sent"},
      {"--rate", &o->rate, "maximum number of messages per second"},
      {"--idempotency-key", &o->key, kKeyHelp}};
  for (Flag& flag : o->body.flags()) flags.push_back(std::move(flag));
  return {
      .noun = "actor",
      .verb = "send",
      .aliases = {"send"},
      .summary = "Send a message without waiting for a reply",
      .http = "POST /v1/actors/{name}/messages, POST /v1/messages",
      .examples = {"goaktctl send hello --string hi",
                   "goaktctl send account-1 --type bank.Credit "
                   "--json '{\"amount\": \"5\"}'",
                   "goaktctl send -f transfers.ndjson > answers.ndjson"},
      .flags = std::move(flags),
      .run = [o](Session& session) -> int {
        if (!o->file.empty()) {
          if (!o->name.empty())
            return session.usage("NAME cannot be combined with -f; the file names the receivers");
          if (!o->key.empty()) return session.usage("--idempotency-key cannot be combined with -f");
          if (o->rate != 0 || o->count != 1)
            return session.usage("--rate and --count cannot be combined with -f");
          return send_file(session, o->file);
        }
        if (o->name.empty())
          return session.usage("NAME is required", "to send messages from a file, use -f FILE");
        std::string error;
        const auto body = o->body.document(error);
        if (!body) return session.usage(error);
        int exit = Exit::ok;
        std::int64_t accepted = 0;
        const auto begin = std::chrono::steady_clock::now();
        for (; accepted < o->count; ++accepted) {
          if (o->count > 1 && !session.quiet() && !session.settings().on("dry-run"))
            set_exit_message("\n" + std::to_string(accepted) +
                             " messages were accepted, one more may have been\n");
          if (o->rate > 0)
            std::this_thread::sleep_until(
                begin + std::chrono::nanoseconds(accepted * 1'000'000'000 / o->rate));
          const std::string key =
              o->key.empty() || accepted == 0 ? o->key : o->key + "-" + std::to_string(accepted);
          // There is no response after an error or a dry run.
          if (!post_message(session, actor_target(o->name, "/messages"), *body, key, exit)) break;
        }
        const bool is_complete = accepted >= o->count;
        if (!session.out().is_table() && (is_complete || accepted > 0))
          session.out().document({{"accepted", accepted}});
        else if (is_complete)
          session.out().raw("accepted\n");
        if (is_complete || accepted == 0) return exit;
        return session.fail(Exit::partial, "partial",
                            std::to_string(accepted) + " of " + std::to_string(o->count) +
                                " messages were accepted, one more may have been");
      },
      .exits = {Exit::not_found, Exit::conflict, Exit::partial},
  };
}

Command ask_command() {
  struct Options {
    std::string name;
    std::chrono::milliseconds timeout{5'000};
    std::string decode = "json";
    std::string key;
    MessageFlags body;
  };

  auto o = std::make_shared<Options>();
  std::vector<Flag> flags = {
      {"NAME", &o->name, "name of the receiving actor", true, "@actor"},
      {"--ask-timeout", &o->timeout, "timeout of the reply"},
      {"--decode", &o->decode, "format of the reply: json, or raw for its bytes in base64", false,
       "json|raw"},
      {"--idempotency-key", &o->key, kKeyHelp}};
  for (Flag& flag : o->body.flags()) flags.push_back(std::move(flag));
  return {
      .noun = "actor",
      .verb = "ask",
      .aliases = {"ask"},
      .summary = "Send a message and print the reply",
      .http = "POST /v1/actors/{name}/ask",
      .examples = {"goaktctl ask hello --string hi",
                   "goaktctl ask account-1 --type bank.GetBalance --json '{}'"},
      .flags = std::move(flags),
      .run = [o](Session& session) -> int {
        std::string error;
        auto body = o->body.document(error);
        if (!body) return session.usage(error);
        (*body)["timeoutMs"] = o->timeout.count();
        if (o->decode != "json") (*body)["decode"] = o->decode;
        // Gives the node time to report that the actor has not replied.
        if (session.settings().duration("timeout") < o->timeout + std::chrono::seconds(2))
          session.client().set_timeout(o->timeout + std::chrono::seconds(2));
        int exit = Exit::ok;
        const auto answer =
            post_message(session, actor_target(o->name, "/ask"), *body, o->key, exit);
        if (!answer) return exit;
        if (!session.out().is_table()) {
          session.out().document(*answer);
          return exit;
        }
        const Json* reply = answer->find(o->decode == "raw" ? "raw" : "message");
        session.out().raw((reply ? *reply : *answer).dump() + "\n");
        const auto nanos = answer->number("nanos");
        if (is_terminal(STDERR_FILENO) && nanos)
          session.info("# " + answer->text("type") + ", " + short_duration(*nanos / 1e9));
        return exit;
      },
      .exits = {Exit::not_found, Exit::conflict, Exit::actor_error, Exit::unsupported},
  };
}

}  // namespace

std::vector<Command> message_commands() {
  return {send_command(), ask_command()};
}

}  // namespace goaktctl
