#include "goakt/base/clock.h"
#include "goakt/base/text.h"
#include "goakt/cluster/dmap/resp_session.h"

#include <doctest/doctest.h>

#include <algorithm>
#include <deque>
#include <memory>
#include <string>
#include <vector>

namespace session_test {

using namespace goakt;
using namespace goakt::dmap;

namespace {

// Another member, whose replies to messages on the channel "news" the test controls.
class OtherMember final : public Peers {
 public:
  void call(const std::string&, std::string request, Duration, Done done) override {
    if (request.find("news") != std::string::npos) calls_.push_back(std::move(done));
  }

  void disconnect(const std::string&) override {}

  std::size_t calls() const { return calls_.size(); }

  // Answers the request with that index among the unanswered ones.
  void reply(std::int64_t subscribers, std::size_t index = 0) {
    const auto call = calls_.begin() + static_cast<std::ptrdiff_t>(index);
    const Done done = std::move(*call);
    calls_.erase(call);
    done(Reply{.kind = Reply::Kind::integer, .integer = subscribers});
  }

 private:
  std::deque<Done> calls_;
};

// A session with a member that replies to `publish` when the other member has replied.
struct Fixture {
  Fixture() {
    member.start();
    for (int i = 0; i < 100 && !member.is_ready(); ++i) {
      clock.advance(std::chrono::milliseconds(50));
      member.tick();
    }
    REQUIRE(member.is_ready());
    member.set_members({MemberRecord::make("127.0.0.1:2", 2'000'000'000'000'000'000, "{}")});
  }

  std::size_t receive(std::initializer_list<std::string_view> request) {
    return session->receive(encode_request(request));
  }

  // Returns what was sent since the last call.
  std::string sent() {
    std::string all;
    for (const auto& bytes : sends) all += bytes;
    sends.clear();
    return all;
  }

  std::unique_ptr<Session> make_session() {
    return std::make_unique<Session>(
        member, [this](std::string_view bytes) { sends.emplace_back(bytes); },
        [this] { ++writable; });
  }

  FakeClock clock;
  OtherMember other;
  Member member{Config{}, MemberRecord::make("127.0.0.1:1", 1'000'000'000'000'000'000, "{}"), other,
                clock};
  std::vector<std::string> sends;
  int writable = 0;
  std::unique_ptr<Session> session = make_session();
};

const std::string kPublish = encode_request({"publish", "news", "x"});

}  // namespace

TEST_CASE("the replies to requests that arrive together are sent together") {
  Fixture f;
  const std::string requests = encode_request({"ping", "1"}) + "PING\r\n\r\n" +
                               encode_request({"hello", "3"}) + encode_request({"PING", "2"});
  CHECK(f.session->receive(requests) == requests.size());
  CHECK(f.sends ==
        std::vector<std::string>{"+1\r\n+PONG\r\n-ERR unknown command 'hello'\r\n+2\r\n"});
}

TEST_CASE("an incomplete request is not consumed") {
  Fixture f;
  const std::string first = encode_request({"ping", "1"});
  const std::string second = encode_request({"ping", "2"});
  for (std::size_t size = 0; size < second.size(); ++size) {
    CHECK(f.session->receive(first + second.substr(0, size)) == first.size());
    CHECK(f.sent() == "+1\r\n");
    CHECK(f.session->receive(second.substr(0, size)) == 0);
    CHECK(f.sent() == "");
  }
  CHECK_FALSE(f.session->is_blocked());
}

TEST_CASE("replies keep the order of the requests") {
  Fixture f;
  f.session->receive(encode_request({"ping", "a"}) + kPublish + encode_request({"ping", "b"}) +
                     kPublish + encode_request({"ping", "c"}));
  f.receive({"ping", "d"});
  CHECK(f.sent() == "+a\r\n");
  REQUIRE(f.other.calls() == 2);
  f.other.reply(2, 1);
  CHECK(f.sent() == "");
  f.other.reply(1);
  CHECK(f.sends == std::vector<std::string>{":1\r\n+b\r\n:2\r\n+c\r\n+d\r\n"});
}

TEST_CASE("a reply after the end of the session is dropped") {
  Fixture f;
  f.session->receive(kPublish + kPublish);
  f.session.reset();
  f.other.reply(1);
  f.other.reply(1);
  CHECK(f.sent() == "");
}

TEST_CASE("requests wait if too many are open") {
  Fixture f;
  std::string requests = kPublish;
  for (std::size_t i = 1; i < Session::kMaxRequests; ++i) requests += encode_request({"ping", "x"});
  const std::string next = encode_request({"ping", "next"});
  CHECK(f.session->receive(requests + next) == requests.size());
  CHECK(f.session->is_blocked());
  CHECK(f.session->receive(next) == 0);
  CHECK(f.writable == 0);
  f.other.reply(0);
  CHECK(f.writable == 1);
  CHECK_FALSE(f.session->is_blocked());
  f.sent();
  CHECK(f.session->receive(next) == next.size());
  CHECK(f.sent() == "+next\r\n");
}

TEST_CASE("requests wait after many bytes of replies") {
  Fixture f;
  const std::string half = encode_request({"ping", std::string(Session::kMaxReplies / 2, 'x')});
  CHECK(f.session->receive(half + half + half) == 2 * half.size());
  CHECK_FALSE(f.session->is_blocked());
  CHECK(f.sends.size() == 1);

  f.session->receive(kPublish);
  CHECK(f.session->receive(half + half + half) == 2 * half.size());
  CHECK(f.session->is_blocked());
  f.other.reply(0);
  CHECK(f.writable == 1);
}

TEST_CASE("an invalid request ends the session after the earlier replies") {
  Fixture f;
  const std::string invalid = "*1\r\n:5\r\n";
  CHECK(f.session->receive(kPublish + invalid) == kPublish.size());
  CHECK(f.session->is_blocked());
  CHECK_FALSE(f.session->is_finished());
  f.other.reply(0);
  CHECK(f.sent() == ":0\r\n");
  CHECK(f.writable == 1);
  const std::string rest = invalid + encode_request({"ping"});
  CHECK(f.session->receive(rest) == rest.size());
  CHECK(f.session->is_finished());
  CHECK(f.sent() == "-ERR Protocol error: expected '$', got ':'\r\n");
}

TEST_CASE("quit ends the session") {
  Fixture f;
  f.session->receive(encode_request({"ping"}) + encode_request({"QUIT"}) +
                     encode_request({"ping"}));
  CHECK(f.sent() == "+PONG\r\n+OK\r\n");
  CHECK(f.session->is_finished());
}

TEST_CASE("the subscriptions of a connection are bounded") {
  Fixture f;
  f.receive({"subscribe", std::string(Session::kMaxChannel + 1, 'x')});
  CHECK(f.sent() == "-ERR the channel name is too long\r\n");
  for (std::size_t i = 0; i <= Session::kMaxSubscriptions; ++i)
    f.receive({"subscribe", std::to_string(i)});
  CHECK(f.sent().ends_with("-ERR too many subscriptions\r\n"));
  CHECK(f.member.subscriptions().channels("").size() == Session::kMaxSubscriptions);
}

TEST_CASE("a subscriber gets messages and can use a few commands") {
  Fixture f;
  // The exchange that was recorded with Olric.
  f.receive({"subscribe", "chan-pub"});
  CHECK(f.sent() == "*3\r\n$9\r\nsubscribe\r\n$8\r\nchan-pub\r\n:1\r\n");
  f.receive({"ping"});
  CHECK(f.sent() == "*2\r\n$4\r\npong\r\n$0\r\n\r\n");
  f.receive({"get", "x"});
  CHECK(f.sent() ==
        "-ERR Can't execute 'get': only (P)SUBSCRIBE / (P)UNSUBSCRIBE / PING / QUIT are allowed in "
        "this context\r\n");
  f.member.subscriptions().publish("chan-pub", "text");
  CHECK(f.sent() == encode_request({"message", "chan-pub", "text"}));
  f.receive({"unsubscribe", "chan-pub"});
  CHECK(f.sent() == "*3\r\n$11\r\nunsubscribe\r\n$8\r\nchan-pub\r\n:0\r\n");
  CHECK(f.member.subscriptions().publish("chan-pub", "text") == 0);
  f.receive({"quit"});
  CHECK(f.sent() == "+OK\r\n");
  CHECK(f.session->is_finished());
}

TEST_CASE("a connection can subscribe to several channels and patterns") {
  Fixture f;
  f.receive({"SUBSCRIBE", "a", "b", "a"});
  f.receive({"psubscribe", "b*"});
  CHECK(f.sent() ==
        "*3\r\n$9\r\nsubscribe\r\n$1\r\na\r\n:1\r\n*3\r\n$9\r\nsubscribe\r\n$1\r\nb\r\n:2\r\n"
        "*3\r\n$9\r\nsubscribe\r\n$1\r\na\r\n:2\r\n*3\r\n$10\r\npsubscribe\r\n$2\r\nb*\r\n:1\r\n");
  CHECK(f.member.subscriptions().publish("b", "x") == 2);
  CHECK(f.sent() ==
        encode_request({"message", "b", "x"}) + encode_request({"pmessage", "b*", "b", "x"}));
  f.receive({"unsubscribe"});
  CHECK(
      f.sent() ==
      "*3\r\n$11\r\nunsubscribe\r\n$1\r\na\r\n:1\r\n*3\r\n$11\r\nunsubscribe\r\n$1\r\nb\r\n:0\r\n");
  f.receive({"unsubscribe"});
  CHECK(f.sent() == "*3\r\n$11\r\nunsubscribe\r\n$-1\r\n:0\r\n");
  CHECK(f.member.subscriptions().publish("b", "x") == 1);
  f.session.reset();
  CHECK(f.member.subscriptions().publish("b", "x") == 0);
}

TEST_CASE("a subscription begins after the replies to earlier requests") {
  Fixture f;
  const std::string subscribe = encode_request({"subscribe", "news"});
  CHECK(f.session->receive(kPublish + subscribe) == kPublish.size());
  CHECK(f.session->is_blocked());
  f.other.reply(0);
  CHECK(f.writable == 1);
  f.session->receive(subscribe);
  CHECK(f.sent() == ":0\r\n*3\r\n$9\r\nsubscribe\r\n$4\r\nnews\r\n:1\r\n");
}

TEST_CASE("a subscription without names is rejected and does not begin subscriber mode") {
  Fixture f;
  f.receive({"subscribe"});
  CHECK(f.sent() == "-ERR wrong number of arguments for 'subscribe' command\r\n");
  f.receive({"ping"});
  CHECK(f.sent() == "+PONG\r\n");
}

}  // namespace session_test
