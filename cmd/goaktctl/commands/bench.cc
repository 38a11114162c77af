#include "command.h"
#include "commands/bench_client.h"
#include "commands/bench_result.h"
#include "exit_codes.h"
#include "output/text.h"
#include "requests/message_flags.h"
#include "requests/operation.h"
#include "requests/query.h"
#include "session.h"

#include <algorithm>
#include <memory>

namespace goaktctl {

namespace {

struct BenchOptions {
  std::string workload, target, kind;
  std::string from = "node";
  std::int64_t messages = 0;
  std::chrono::milliseconds time{0};
  std::string size = "64B";
  std::int64_t senders = 4;
  std::int64_t in_flight = 256;
  MessageFlags body;
};

// Parses "64B", "16KiB", "1MiB" or a number of bytes. Returns -1 if the text is not a size.
std::int64_t parse_size(const std::string& text) {
  std::size_t used = 0;
  std::int64_t number = 0;
  while (used < text.size() && used < 9 && text[used] >= '0' && text[used] <= '9')
    number = number * 10 + (text[used++] - '0');
  const std::string unit = text.substr(used);
  if (used == 0) return -1;
  if (unit.empty() || unit == "B") return number;
  if (unit == "KiB") return number * 1024;
  return unit == "MiB" ? number * 1024 * 1024 : -1;
}

// The result of the benchmark, or the operation if it has none or the user chose columns.
void print_operation_result(Session& session, const Json& operation) {
  const Json* result = operation.find("result");
  const bool has_columns = session.out().is_table() && !session.out().is_plain_table();
  if (result && result->is_object() && !has_columns)
    print_bench_result(session, *result);
  else
    session.out().object(schema_of("op"), operation);
}

int run_from_client(Session& session, const BenchOptions& o, std::int64_t size) {
  ClientBench bench;
  bench.asks = o.workload == "ask";
  if (!bench.asks && o.workload != "tell")
    return session.usage("--from client supports the workloads tell and ask, not " +
                         in_quotes(o.workload));
  bench.target = plain_name(o.target);
  bench.kind = o.kind.empty() ? "demo.echo" : o.kind;
  bench.senders = static_cast<std::size_t>(std::clamp<std::int64_t>(o.senders, 1, 64));
  bench.messages = static_cast<std::uint64_t>(std::max<std::int64_t>(o.messages, 0));
  bench.time = o.time.count() > 0 || o.messages > 0 ? o.time : std::chrono::seconds(10);
  if (o.body.given()) {
    std::string error;
    auto message = o.body.document(error);
    if (!message) return session.usage(error);
    bench.body = message->dump();
  } else {
    const Json message = {{"type", "google.protobuf.StringValue"},
                          {"message", std::string(static_cast<std::size_t>(size), 'x')}};
    bench.body = message.dump();
  }
  return run_client_bench(session, bench);
}

int run_bench(Session& session, const BenchOptions& o) {
  const std::int64_t size = parse_size(o.size);
  if (size < 0)
    return session.usage("--size: " + in_quotes(o.size) +
                         " is not a size (examples: 64B, 16KiB, 1MiB)");
  if (o.from == "client") return run_from_client(session, o, size);
  if (o.from != "node")
    return session.usage("--from: " + in_quotes(o.from) + " must be node or client");
  Json body = {
      {"type", o.workload}, {"sizeBytes", size}, {"senders", o.senders}, {"inFlight", o.in_flight}};
  if (!o.kind.empty()) body["kind"] = o.kind;
  if (!o.target.empty()) body["target"] = plain_name(o.target);
  if (o.body.given()) {
    std::string error;
    const auto message = o.body.document(error);
    if (!message) return session.usage(error);
    body["message"] = *message;
  }
  if (o.messages > 0) body["messages"] = o.messages;
  if (o.time.count() > 0) body["forMs"] = o.time.count();
  if (session.settings().on("yes")) body["force"] = true;
  int exit = Exit::ok;
  auto operation = session.post("/v1/bench", body, exit);
  if (!operation) return exit;
  if (session.settings().on("detach")) {
    session.out().object(schema_of("op"), *operation);
    return exit;
  }
  exit = await_operation(session, *operation);
  print_operation_result(session, *operation);
  return exit;
}

}  // namespace

std::vector<Command> bench_commands() {
  auto o = std::make_shared<BenchOptions>();
  std::vector<Flag> flags = {
      {"WORKLOAD", &o->workload, "workload to measure: tell, ask or spawn", true, "tell|ask|spawn"},
      {"--from", &o->from,
       "where the load is generated: node (between actors) or client (over HTTP; tell and ask "
       "only)",
       false, "node|client"},
      {"--to", &o->target, "existing actor to send to, instead of a new one", false, "@actor"},
      Flag{"--kind", &o->kind, "kind of the actor to send to", false, "@kind"}.excluding({"--to"}),
      {"--count", &o->messages, "number of messages"},
      Flag{"--duration", &o->time, "duration of the measurement, instead of --count"}.excluding(
          {"--count"}),
      {"--size", &o->size, "size of each message: bytes, or with a unit (B, KiB, MiB)"},
      {"--senders", &o->senders, "number of concurrent senders"},
      {"--in-flight", &o->in_flight, "maximum number of messages in flight per sender"}};
  for (Flag& flag : o->body.flags()) flags.push_back(std::move(flag));
  return {{
      .noun = "bench",
      .summary = "Measure message throughput and latency",
      .http = "POST /v1/bench",
      .examples = {"goaktctl bench tell --duration 5s", "goaktctl bench ask --count 100000 -o json",
                   "goaktctl bench ask --kind demo.counter --int 1",
                   "goaktctl bench ask --from client --count 1000"},
      .flags = std::move(flags),
      .alternatives = {{"--size"}, long_names(o->body.flags())},
      .run = [o](Session& session) -> int { return run_bench(session, *o); },
      .exits = {Exit::conflict, Exit::wait_timeout, Exit::impossible, Exit::unsupported},
      .confirms = true,
      .adjust =
          [o](Uses& uses) {
            if (o->workload == "spawn") {
              uses.unused_flags = long_names(o->body.flags());
              uses.unused_flags.insert(uses.unused_flags.end(), {"--to", "--size"});
            }
            if (o->workload != "tell" || o->from == "client")
              uses.unused_flags.emplace_back("--in-flight");
            if (o->from != "client") return;
            uses.prints = Prints::document;
            uses.confirms = uses.waits = uses.detaches = false;
          },
  }};
}

}  // namespace goaktctl
