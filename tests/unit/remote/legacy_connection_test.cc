#include "goakt/remote/internal/legacy_connection.h"

#include "tests/unit/remote/support.h"

namespace legacy_connection_test {

using namespace goakt;
using namespace goakt::remote;

namespace {

// A transport whose sends fail, although it has not called on_close yet.
class FailingTransport final : public Transport {
 public:
  explicit FailingTransport(ErrorCode why) : why_(why) {}

  void start(std::shared_ptr<net::ConnectionHandler>) override {}

  Status send(net::Bytes) override { return fail(why_); }

  bool is_congested() const override { return false; }

  void pause() override {}

  void resume() override {}

  void close() override {}

  bool post(net::Function<void()>) override { return true; }

 private:
  const ErrorCode why_;
};

}  // namespace

TEST_CASE("a failed send closes the connection, unless it fails by back-pressure") {
  const auto system = ActorSystem::create("sys");
  REQUIRE(system);
  for (const auto why : {ErrorCode::connection_lost, ErrorCode::remote_send_backpressure}) {
    const bool is_end = why == ErrorCode::connection_lost;
    const auto connection =
        LegacyConnection::start(RemoteAccess(**system), std::make_unique<FailingTransport>(why),
                                Traffic::requests, nullptr);
    std::string calls;
    connection->on_closed([&calls] { calls += "closed "; });
    connection->send(net::Bytes::constant("frame"), TimePoint(),
                     [&calls, why](Result<duplex::Message> response) {
                       REQUIRE(!response);
                       CHECK(response.error().code() == why);
                       calls += "response";
                     });
    CHECK(calls == (is_end ? "closed response" : "response"));
    CHECK(connection->is_open() == !is_end);
  }
}

}  // namespace legacy_connection_test
