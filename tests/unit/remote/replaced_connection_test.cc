#include "goakt/remote/peer_client.h"
#include "tests/unit/remote/support.h"

#include <deque>
#include <internal/remoting.pb.h>
#include <memory>
#include <string>
#include <utility>

namespace replaced_connection_test {

using namespace goakt;
using namespace goakt::remote;

namespace {

// Gives each connection a queue of tasks in place of a thread. The test runs them.
class ManualDialer final : public Dialer {
 public:
  struct Line {
    void run_tasks() {
      for (; !tasks.empty(); tasks.pop_front()) tasks.front()();
    }

    void acknowledge() const { handler->on_data(frame_of(internalpb::RemoteTellResponse())); }

    void lose() { std::exchange(handler, nullptr)->on_close(fail(ErrorCode::connection_lost)); }

    std::deque<net::Function<void()>> tasks;
    std::shared_ptr<net::ConnectionHandler> handler;
    int sent_frames = 0;
  };

  void dial(const std::string&, std::uint16_t,
            net::Function<void(Result<std::unique_ptr<Transport>>)> done) override {
    Line& line = lines.emplace_back();
    line.tasks.push_back(
        [&line, done = std::move(done)]() mutable { done(std::make_unique<LineTransport>(line)); });
  }

  std::deque<Line> lines;

 private:
  class LineTransport final : public Transport {
   public:
    explicit LineTransport(Line& line) : line_(line) {}

    void start(std::shared_ptr<net::ConnectionHandler> handler) override {
      line_.handler = std::move(handler);
    }

    Status send(net::Bytes) override {
      ++line_.sent_frames;
      return {};
    }

    bool is_congested() const override { return false; }

    void pause() override {}

    void resume() override {}

    void close() override {}

    bool post(net::Function<void()> task) override {
      line_.tasks.push_back(std::move(task));
      return true;
    }

   private:
    Line& line_;
  };
};

}  // namespace

TEST_CASE("the thread of a connection that has been replaced does not use the new one") {
  const auto system = ActorSystem::create("sys", {}).value_or(nullptr);
  REQUIRE(system->start());
  const auto dialer = std::make_shared<ManualDialer>();
  Client client(*system, dialer,
                {.tell_timeout = std::chrono::hours(1), .protocols = {Protocol::legacy}});
  const Pid far = *client.pid_of(*Address::parse("goakt://sys@127.0.0.1:9002/far"));

  REQUIRE(far.tell(words("first")));
  auto& former = dialer->lines.at(0);
  former.run_tasks();
  former.acknowledge();
  REQUIRE(far.tell(words("second")));
  former.lose();
  CHECK(client.lost_connections("127.0.0.1", 9002) == 1);

  auto& current = dialer->lines.at(1);
  current.run_tasks();
  current.acknowledge();
  REQUIRE(far.tell(words("third")));
  former.run_tasks();
  CHECK(current.sent_frames == 1);
  current.run_tasks();
  CHECK(current.sent_frames == 2);
  current.lose();
}

}  // namespace replaced_connection_test
