#include "command.h"
#include "commands/send_copies.h"
#include "commands/send_file.h"
#include "exit_codes.h"
#include "interrupt.h"
#include "output/text.h"
#include "requests/message_flags.h"
#include "requests/query.h"
#include "requests/receiver.h"
#include "requests/stream.h"
#include "session.h"

#include <functional>
#include <memory>
#include <optional>
#include <unistd.h>
#include <utility>

namespace goaktctl {

namespace {

struct SendOptions {
  std::int64_t count = 1;
  std::int64_t rate = 0;
  std::string key;
  MessageFlags body;

  // Appends the flags to those of a command.
  std::vector<Flag> flags_after(std::vector<Flag> flags);
  // Sends the messages to the receiver, prints the result and returns the exit code.
  int send(Session& session, const std::string& name) const;
};

struct AskOptions {
  std::chrono::milliseconds timeout{5'000};
  std::string decode = "json";
  std::string key;
  MessageFlags body;

  std::vector<Flag> flags_after(std::vector<Flag> flags);
  int ask(Session& session, const std::string& target) const;
};

constexpr std::string_view kKeyHelp =
    "makes retries safe: within state.key-retention, a durable grain applies the message once and "
    "returns the first reply again; other receivers refuse a key";

// Prints the elements of a streamed reply as they arrive, one on each line.
class ElementPrinter {
 public:
  explicit ElementPrinter(Session& session) : session_(session) {}

  // Takes an object of the stream. Returns false if no other is wanted.
  bool take(const Json& object) {
    if (!std::exchange(has_begun_, true)) exit_with_reader();
    const Json* element = object.find("message");
    if (element == nullptr) element = object.find("raw");
    if (element == nullptr) {
      if (object.text("type") == "end") exit_ = exit_of(object);
    } else {
      if (session_.out().is_table())
        session_.out().raw(element->dump() + "\n");
      else
        session_.out().document_line(object);
      if (!session_.out().flush()) exit_ = Exit::broken_pipe;
    }
    return !exit_;
  }

  // Returns the exit code, after the response has ended.
  int finish() {
    if (exit_) return *exit_;
    return session_.fail(Exit::outcome_unknown, "stream-broken",
                         "the connection was lost before the end of the stream");
  }

 private:
  int exit_of(const Json& end) {
    if (const Json* const failure = end.find("problem"))
      return session_.report(goakt::admin::CallFailure::from_answer(
          static_cast<int>(failure->number("status").value_or(500)), failure->dump()));
    if (end.text("reason") == "completed") return Exit::ok;
    return session_.fail(Exit::outcome_unknown, "stream-broken",
                         "the node closed the stream: " + printable(end.text("reason")));
  }

  Session& session_;
  bool has_begun_ = false;
  std::optional<int> exit_;
};

std::vector<Flag> SendOptions::flags_after(std::vector<Flag> flags) {
  flags.push_back(Flag{"--count", &count, "number of times the message is sent"}.positive());
  flags.push_back(Flag{"--rate", &rate, "maximum number of messages per second"}.positive().needing(
      {"--count"}));
  flags.push_back({"--idempotency-key", &key, kKeyHelp});
  for (Flag& flag : body.flags()) flags.push_back(std::move(flag));
  return flags;
}

int SendOptions::send(Session& session, const std::string& name) const {
  std::string error;
  auto document = body.document(error);
  if (!document) return session.usage(error);
  return send_copies(session, {name, *std::move(document), key, count, rate});
}

std::vector<Flag> AskOptions::flags_after(std::vector<Flag> flags) {
  flags.push_back({"--ask-timeout", &timeout, "timeout of the reply"});
  flags.push_back({"--decode", &decode, "format of the reply: json, or raw for its bytes in base64",
                   false, "json|raw"});
  flags.push_back({"--idempotency-key", &key, kKeyHelp});
  for (Flag& flag : body.flags()) flags.push_back(std::move(flag));
  return flags;
}

int AskOptions::ask(Session& session, const std::string& target) const {
  std::string error;
  auto document = body.document(error);
  if (!document) return session.usage(error);
  (*document)["timeoutMs"] = timeout.count();
  if (decode != "json") (*document)["decode"] = decode;
  // Gives the node time to report that the actor has not replied.
  if (session.settings().duration("timeout") < timeout + std::chrono::seconds(2))
    session.client().set_timeout(timeout + std::chrono::seconds(2));
  ElementPrinter elements(session);
  goakt::admin::Call call = message_call(session.with_node(target), *document, key);
  call.receive_stream = split_objects(std::bind_front(&ElementPrinter::take, &elements));
  auto response = session.client().call(std::move(call));
  if (response && response->content_type == goakt::admin::kLinesAnswer) return elements.finish();
  if (const auto planned = response ? session.print_plan(*response) : std::nullopt) return *planned;
  int exit = Exit::ok;
  const auto answer = session.document(std::move(response), exit);
  if (!answer) return exit;
  if (!session.out().is_table()) {
    session.out().document(*answer);
    return exit;
  }
  const Json* reply = answer->find(decode == "raw" ? "raw" : "message");
  session.out().raw((reply ? *reply : *answer).dump() + "\n");
  const auto nanos = answer->number("nanos");
  if (is_terminal(STDERR_FILENO) && nanos)
    session.info("# " + printable(answer->text("type")) + ", " + short_duration(*nanos / 1e9));
  return exit;
}

Command send_command() {
  struct Options {
    std::string name, file;
    SendOptions message;
  };

  auto o = std::make_shared<Options>();
  std::vector<Flag> flags = {
      receiver_argument(o->name, false),
      {"-f,--file", &o->file,
       "file with one JSON object per line, or - for stdin: {\"to\": NAME, \"type\": TYPE, "
       "\"message\": JSON}; an ask also has \"ask\": its timeout in milliseconds; NAME may be "
       "grain/KIND/NAME",
       false, "@file", true}};
  return {
      .noun = "send",
      .summary =
          "Send a message without waiting for a reply; to a durable grain, wait for its commit",
      .http =
          "POST /v1/actors/{name}/messages, POST /v1/grains/{kind}/{name}/messages, POST "
          "/v1/messages",
      .examples = {"goaktctl send hello --string hi",
                   "goaktctl send hello --type google.protobuf.StringValue --json '\"hi\"'",
                   R"(goaktctl send cart/4711 --json '{"amount": 1}')",
                   "goaktctl send -f transfers.ndjson > answers.ndjson"},
      .flags = o->message.flags_after(std::move(flags)),
      .alternatives = {{"--file"},
                       long_names(o->message.flags_after({receiver_argument(o->name)}))},
      .run = [o](Session& session) -> int {
        if (!o->file.empty()) return send_file(session, o->file);
        if (o->name.empty())
          return session.usage("NAME is required", "to send messages from a file, use -f FILE");
        return o->message.send(session, o->name);
      },
      .exits = {Exit::not_found, Exit::conflict, Exit::partial, Exit::actor_error},
      .prints = Prints::document,
  };
}

Command ask_command() {
  auto name = std::make_shared<std::string>();
  auto o = std::make_shared<AskOptions>();
  return {
      .noun = "ask",
      .summary = "Send a message and print the reply",
      .http = "POST /v1/actors/{name}/ask, POST /v1/grains/{kind}/{name}/ask",
      .examples = {"goaktctl ask hello --string hi",
                   "goaktctl ask hello --type google.protobuf.StringValue --json '\"hi\"'",
                   R"(goaktctl ask cart/4711 --json '{"amount": 1}' --idempotency-key add-17)"},
      .flags = o->flags_after({receiver_argument(*name)}),
      .run = [name, o](Session& session) -> int {
        return o->ask(session, receiver_target(*name, "/ask"));
      },
      .exits = {Exit::not_found, Exit::conflict, Exit::actor_error, Exit::unsupported},
      .prints = Prints::document,
  };
}

}  // namespace

std::vector<Command> message_commands() {
  return {send_command(), ask_command()};
}

}  // namespace goaktctl
