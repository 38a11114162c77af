#include "goakt/remote/legacy_session.h"
#include "tests/unit/remote/support.h"

#include <thread>

namespace session_test {

using namespace goakt;
using namespace goakt::remote;

namespace {

// A session with one handler, for requests of type StringValue.
struct Fixture {
  explicit Fixture(Handler handler, std::uint32_t max_frame_size = wire::kLargestMaxFrameSize) {
    handlers->set("google.protobuf.StringValue", std::move(handler));
    session = std::make_shared<Session>(handlers, connection.transport(), SystemClock::instance(),
                                        max_frame_size);
  }

  void ask(const std::string& text) { connection.receive(*session, frame_of(words(text))); }

  // Returns the responses since the last call, like "a b c".
  std::string sent() {
    std::string all;
    for (const auto& answer : responses<StringValue>(connection.sent()))
      all += (all.empty() ? "" : " ") + answer.value();
    return all;
  }

  SessionConnection connection;
  std::shared_ptr<Handlers> handlers = std::make_shared<Handlers>();
  std::shared_ptr<Session> session;
};

StringValue text_of(const Request& request) {
  StringValue text;
  REQUIRE(text.ParseFromArray(request.body.data(), static_cast<int>(request.body.size())));
  return text;
}

void echo(const Request& request, Responder responder) {
  responder.send(text_of(request));
}

}  // namespace

TEST_CASE("requests that arrive together are handled in order") {
  Fixture f(echo);
  f.connection.receive(*f.session,
                       frame_of(words("a")) + frame_of(words("b")) + frame_of(words("c")));
  CHECK(f.sent() == "a b c");
}

TEST_CASE("a request that arrives byte by byte is handled when it is complete") {
  Fixture f(echo);
  const std::string bytes = frame_of(words("slow"));
  for (std::size_t i = 0; i + 1 < bytes.size(); ++i)
    f.connection.receive(*f.session, bytes.substr(i, 1));
  CHECK(f.connection.sent().empty());
  f.connection.receive(*f.session, bytes.substr(bytes.size() - 1));
  CHECK(f.sent() == "slow");
}

TEST_CASE("a request is handled only after the response to the previous one") {
  std::vector<Responder> open;
  Fixture f([&](const Request&, Responder responder) { open.push_back(std::move(responder)); });
  f.ask("first");
  f.ask("second");
  REQUIRE(open.size() == 1);
  CHECK(f.connection.is_paused());
  std::thread([&] { open[0].send(words("one")); }).join();
  f.connection.run_posted(*f.session);
  CHECK(f.sent() == "one");
  REQUIRE(open.size() == 2);
  open[1].send(words("two"));
  f.connection.run_posted(*f.session);
  CHECK(f.sent() == "two");
  CHECK_FALSE(f.connection.is_paused());
}

TEST_CASE("a response is sent whether it is written before or after the handler returns") {
  std::vector<std::thread> threads;
  Fixture f([&](const Request& request, Responder responder) {
    threads.emplace_back([text = text_of(request), responder = std::move(responder)]() mutable {
      responder.send(text);
    });
  });
  for (int i = 0; i < 200; ++i) {
    f.ask(std::to_string(i));
    if (f.connection.is_paused()) f.connection.run_posted(*f.session);
    CHECK(f.sent() == std::to_string(i));
  }
  for (std::thread& thread : threads) thread.join();
}

TEST_CASE("the connection stays open after an error response") {
  Fixture f([](const Request&, Responder responder) {
    responder.fail({wire::RemoteCode::not_found, "nobody"});
  });
  f.ask("x");
  const std::string sent = f.connection.sent();
  const auto frame = wire::parse_frame(sent, wire::FrameKind::response);
  REQUIRE(frame);
  CHECK(frame->type_name == wire::kErrorType);
  CHECK_FALSE(f.connection.is_closed());
}

TEST_CASE("a malformed request closes the connection after earlier responses") {
  wire::Buffer stranger;
  REQUIRE(wire::append_frame(stranger, google::protobuf::Int32Value()));
  const wire::Metadata metadata;
  std::string cut = frame_of(words("x"), &metadata);
  cut[11] = 9;  // the metadata block is one byte too short
  for (const std::string& bad : {std::string(8, '\0'), std::string("\0\0\0\x07", 4),
                                 std::string("\x7f\0\0\0", 4), std::string(stranger.view()), cut}) {
    Fixture f(echo);
    f.connection.receive(*f.session, frame_of(words("good")) + bad + frame_of(words("late")));
    CHECK(f.sent() == "good");
    CHECK(f.connection.is_closed());
  }
}

TEST_CASE("the size of a frame is limited") {
  const std::string largest = frame_of(words(std::string(1000, 'x')));
  const auto limit = static_cast<std::uint32_t>(largest.size());
  Fixture fits(echo, limit);
  fits.connection.receive(*fits.session, largest);
  CHECK(fits.sent().size() == 1000);
  Fixture small(echo, limit - 1);
  small.connection.receive(*small.session, largest.substr(0, 4));
  CHECK(small.connection.is_closed());
}

TEST_CASE("a handler that does not respond closes the connection") {
  Fixture f([](const Request&, const Responder&) {});
  f.ask("x");
  CHECK(f.connection.sent().empty());
  CHECK(f.connection.is_closed());
}

TEST_CASE("requests of a peer that does not read responses wait") {
  Fixture f(echo);
  f.connection.congest(true);
  f.ask("a");
  CHECK(f.connection.sent().empty());
  CHECK(f.connection.is_paused());
  f.connection.congest(false);
  f.session->on_drained();
  f.connection.receive(*f.session, "");
  CHECK(f.sent() == "a");
}

TEST_CASE("a response after the end of the connection is discarded") {
  std::vector<Responder> open;
  Fixture f([&](const Request&, Responder responder) { open.push_back(std::move(responder)); });
  f.ask("x");
  f.session->on_close({});
  open[0].send(words("late"));
  f.connection.run_posted(*f.session);
  CHECK(f.connection.sent().empty());
}

TEST_CASE("the remaining time of a request becomes a deadline on this node's clock") {
  std::optional<TimePoint> deadline;
  Fixture f([&](const Request& request, Responder responder) {
    deadline = request.deadline;
    responder.send(words(""));
  });
  wire::Metadata metadata;
  metadata.remaining = std::chrono::hours(1);
  const auto before = SystemClock::instance().now();
  f.connection.receive(*f.session, frame_of(words("x"), &metadata));
  REQUIRE(deadline);
  CHECK(*deadline >= before + std::chrono::hours(1));
  CHECK(*deadline <= SystemClock::instance().now() + std::chrono::hours(1));
}

}  // namespace session_test
