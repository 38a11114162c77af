#include "goakt/server/admin/resources/ring_source.h"
#include "tests/unit/server/admin/running_node.h"

#include <atomic>
#include <map>
#include <thread>

namespace streams_test {

using namespace goakt;
using namespace goakt::admin;
using namespace std::chrono_literals;

namespace {

struct Unwanted {};

std::string last_event_id(Running& running) {
  return running.node().events().id_text(running.node().events().last_id());
}

std::vector<std::string> lines_of(const std::string& text) {
  std::vector<std::string> lines;
  std::size_t begin = 0;
  for (auto end = text.find('\n'); end != std::string::npos; end = text.find('\n', begin)) {
    lines.push_back(text.substr(begin, end - begin));
    begin = end + 1;
  }
  return lines;
}

}  // namespace

TEST_CASE("events are listed with filters, and followed from the last one seen") {
  Running running;
  auto client = running.by_port();
  running.spawn("a");
  const std::string before = last_event_id(running);
  running.spawn("b");
  const auto list = call(client, get("/v1/events?type=actor.started&actor=a"));
  CHECK(contains(list.body, "\"type\":\"actor.started\""));
  CHECK(!contains(list.body, "/b\""));
  CHECK(status_of(client, get("/v1/events?since=yesterday")) == 400);
  CHECK(status_of(client, get("/v1/events?since=10m")) == 200);
  CHECK(status_of(client, get("/v1/events?since=2026-01-02T03:04:05.5Z")) == 200);
  CHECK(status_of(client, get("/v1/events?follow&maxAge=x")) == 400);

  const auto resumed = call(
      client,
      with_header(get("/v1/events?follow&maxAge=1ms&type=actor.started"), "Last-Event-ID", before));
  CHECK(resumed.header("content-type") == "application/x-ndjson");
  const auto lines = lines_of(resumed.body);
  REQUIRE(lines.size() == 2);
  CHECK(contains(lines[0], "/b\""));
  CHECK(lines[1] == R"({"type":"end","reason":"max-age"})");
}

TEST_CASE("a client that has received no event yet can continue") {
  Running running;
  auto client = running.by_port();
  running.spawn("a");
  const std::string last = last_event_id(running);
  const auto begun = call(client, get("/v1/events?follow&maxAge=1ms"));
  CHECK(lines_of(begun.body).at(0) == R"({"type":"heartbeat","id":")" + last + "\"}");
  const auto events =
      call(client, with_header(get("/v1/events?maxAge=1ms"), "Accept", "text/event-stream"));
  CHECK(events.body.starts_with("id: " + last + "\nevent: heartbeat\ndata: {"));
}

TEST_CASE("server-sent events carry id and type, and an id of another run is a gap") {
  Running running;
  running.spawn("a");
  auto client = running.by_port();
  auto request = with_header(get("/v1/events?maxAge=1ms"), "Accept", "text/event-stream");
  const auto stream = call(client, with_header(request, "Last-Event-ID", "000000-000000001"));
  CHECK(stream.header("content-type") == "text/event-stream; charset=utf-8");
  CHECK(stream.body.starts_with("event: gap\ndata: {\"type\":\"gap\""));
  CHECK(contains(stream.body, "\nid: "));
  CHECK(contains(stream.body, "event: actor.started\ndata: {"));
}

TEST_CASE("a reader is told how many events it has missed") {
  telemetry::EventLog log("aa");
  for (std::size_t i = 0; i < telemetry::EventLog::kKept + 10; ++i) log.add({0, {}, "x", "", ""});
  const auto page = log.after(3, 5);
  REQUIRE(page.entries.size() == 5);
  CHECK(page.entries.front().id == 11);
  CHECK(page.last == 15);
  CHECK(log.after(log.last_id(), 5).entries.empty());
  CHECK(log.parse_id(log.id_text(42)) == 42);
  CHECK(!log.parse_id("bb-000000042"));
  CHECK(!log.parse_id("aa-"));
  CHECK(!log.parse_id("aa-1x"));
}

TEST_CASE("frequent events do not displace rare ones, and the list counts what is missing") {
  constexpr std::size_t kKept = telemetry::EventLog::kKept;
  Running running;
  auto client = running.by_socket();
  running.node().events().add("config.reloaded", "", "");
  const std::string before = last_event_id(running);
  running.spawn("rare");
  REQUIRE(running.node().system().kill("rare"));
  // Nobody reads the log meanwhile.
  for (std::size_t i = 0; i < 2 * kKept; ++i)
    static_cast<void>(running.node().system().tell(GrainId("unknown", "a"), Unwanted{}));
  for (std::size_t i = 0; i < 2 * kKept; ++i) running.node().events().add("node.state", "", "");

  const auto list = Json::parse(call(client, get("/v1/events?limit=10000&after=" + before)).body);
  std::map<std::string, std::size_t> counts;
  for (const Json& event : list->items("items")) ++counts[event.text("type")];
  CHECK(counts["actor.started"] == 1);
  CHECK(counts["actor.stopped"] == 1);
  CHECK(counts["deadletter"] > kKept / 3);
  CHECK(counts["node.state"] > kKept / 3);
  CHECK(list->count("missed") == 4 * kKept - counts["deadletter"] - counts["node.state"]);
}

TEST_CASE("any number of loggers does not displace a line of the node") {
  telemetry::LogRing ring(nullptr, 100);
  LogRecord record;
  record.logger = "audit";
  ring.write(record);
  for (int i = 0; i < 1'000; ++i) {
    const std::string name = "order-" + std::to_string(i);
    record.logger = name;
    ring.write(record);
  }
  CHECK(ring.after(0, 1).entries.at(0).value.logger == "audit");
}

TEST_CASE("a stream delivers an event that occurs while it waits") {
  Running running;
  auto client = running.by_port();
  std::string body;
  static_cast<void>(client.stream(get("/v1/events?follow&maxAge=60s"), [&](std::string_view piece) {
    if (body.empty()) running.spawn("late");
    body += piece;
    return !contains(body, "/late\"");
  }));
  CHECK(contains(body, "/late\""));
}

TEST_CASE("a stream has each element of a ring once, or a gap in its place") {
  SequenceRing<char> ring(3);
  bool is_over = false;
  const auto source = ring_source<char>(
      {.read = std::bind_front(&SequenceRing<char>::after, &ring),
       .print =
           [](const Numbered<char>& entry, StreamBatch& batch) {
             batch.text += entry.value;
             while (entry.value == 'L' && batch.has_room()) batch.text.append(1'000, ' ');
           },
       .reason_to_end =
           [&] { return is_over ? std::optional<std::string_view>(".") : std::nullopt; }});
  const auto turn_after = [&](std::string_view added) {
    for (const char one : added) ring.add(one);
    StreamBatch batch{ObjectWriter::Format::lines};
    source(batch);
    std::erase(batch.text, ' ');
    return batch.text.append(batch.end.value_or(""));
  };
  const auto gap = [](int missed) {
    return R"({"type":"gap","missed":)" + std::to_string(missed) + "}\n";
  };
  CHECK(turn_after("abcde") == gap(2) + "cde");
  ring.put_back(ring.take_if([](char one) { return one == 'd'; }).at(0));
  CHECK(turn_after("") == "");
  ring.add('f');
  ring.add('g');
  ring.take_if([](char one) { return one == 'g'; });
  CHECK(turn_after("h") == "f" + gap(1) + "h");
  ring.skip(4);
  CHECK(turn_after("") == gap(4));
  // A large element fills the batch, and the end waits for the rest of its page.
  is_over = true;
  CHECK(turn_after("Li") == "L");
  CHECK(turn_after("") == "i.");
}

TEST_CASE("too many streams are rejected, and open ones do not block other requests") {
  Running running({{"admin.max-streams", "32"}});  // A viewer gets half of them.
  std::atomic<int> ended{0};
  std::vector<std::thread> readers;
  for (int i = 0; i < 16; ++i) {
    readers.emplace_back([&] {
      auto client = running.by_port({5s, 100s});
      if (client.send(get("/v1/events?follow&maxAge=1h"))) ++ended;
    });
  }
  auto client = running.by_port();
  const auto deadline = std::chrono::steady_clock::now() + 60s;
  while (!contains(call(client, get("/metrics")).body, "goakt_admin_streams 16\n") &&
         std::chrono::steady_clock::now() < deadline)
    std::this_thread::yield();
  CHECK(status_of(client, get("/v1/events?follow&maxAge=1ms")) == 429);
  std::vector<admin::HttpConnection> idle;
  for (int i = 0; i < 100; ++i) {
    idle.push_back(running.by_port());
    REQUIRE(idle.back().send(get("/livez")));
  }
  CHECK(status_of(client, get("/v1/version")) == 200);
  auto socket = running.by_socket();
  CHECK(status_of(socket, get("/v1/actors")) == 200);
  // The streams end when the node stops, with a final object.
  running.stop_service();
  for (std::thread& reader : readers) reader.join();
  CHECK(ended == 16);
}

TEST_CASE("the log can be read by level, and followed") {
  Running running;
  const Logger log(running.node().options().logs);
  log.named("x").warn("careful", {{"n", 1}});
  log.info("quiet");
  auto client = running.by_socket();
  const auto list = call(client, get("/v1/logs?level=warn"));
  CHECK(contains(list.body, "careful"));
  CHECK(!contains(list.body, "quiet"));
  CHECK(status_of(client, get("/v1/logs?level=loud")) == 400);
  CHECK(contains(call(client, get("/v1/logs?grep=quiet")).body, "quiet"));
  CHECK(contains(call(client, get("/v1/logs?follow&limit=1&maxAge=1ms")).body, "quiet"));
  auto port = running.by_port();
  CHECK(status_of(port, get("/v1/logs")) == 403);
}

TEST_CASE("a trace shows the messages of one actor up to the limit") {
  Running running;
  running.spawn("a");
  auto client = running.by_socket();
  std::string body;
  std::atomic<bool> over{false};
  std::thread reader([&] {
    auto own = running.by_socket();
    body =
        call(own, post("/v1/trace", R"({"actor":"a","forMs":60000,"max":1,"bodies":true})")).body;
    over = true;
  });
  const auto ask =
      post("/v1/actors/a/ask", R"({"type":"google.protobuf.StringValue","message":"hi"})");
  while (!over) CHECK(status_of(client, ask) == 200);
  reader.join();
  CHECK(contains(body, R"("messageType":"google.protobuf.StringValue")"));
  CHECK(contains(body, R"("message":"hi")"));
  CHECK(contains(body, R"({"type":"end","reason":"max"})"));
  CHECK(status_of(client, post("/v1/trace", R"({"actor":"none"})")) == 404);
  CHECK(status_of(client, post("/v1/trace", "{}")) == 400);
}

}  // namespace streams_test
