#include "goakt/cluster/go/go_requests.h"

#include "goakt/base/async/block_on.h"
#include "goakt/remote/wire/member_requests.h"

#include <doctest/doctest.h>

#include <chrono>
#include <internal/actor.pb.h>
#include <internal/remoting.pb.h>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace go_requests_test {

using namespace goakt;
using namespace goakt::cluster;

namespace {

// Notes the messages that it gets.
struct GoNode final : wire::RpcClient {
  void begin(const HostPort& node, std::shared_ptr<wire::AnyCall> open, Duration) override {
    const auto messages = open->encode(node);
    REQUIRE(messages);
    last_message = messages->request->SerializeAsString();
    if (open->as<wire::Relocate>() != nullptr) {
      requests += "relocate ";
    } else {
      internalpb::RemoteSpawnRequest spawn;
      REQUIRE(spawn.ParseFromString(last_message));
      requests += spawn.has_singleton() ? "singleton " : "ordinary ";
    }
    const auto error = std::exchange(next_error, std::nullopt);
    open->finish(error ? Status(fail(*error)) : Status());
  }

  // Returns the requests with which the actor has been started.
  std::string start(const std::string& record, bool may_run_elsewhere = true) {
    CHECK(coro::block_on([&] {
      return spawn_on_go_node(*this, "go:1", record, may_run_elsewhere, std::chrono::seconds(1));
    }));
    return std::exchange(requests, {});
  }

  std::optional<ErrorCode> next_error;
  std::string requests;
  std::string last_message;
};

}  // namespace

TEST_CASE("a singleton is started again as a singleton, or else as an ordinary actor") {
  internalpb::Actor record;
  record.set_address("goakt://sys@10.0.0.9:1/one");
  record.mutable_singleton();
  GoNode node;
  CHECK(node.start(record.SerializeAsString()) == "singleton ");
  CHECK(node.start(record.SerializeAsString(), /*may_run_elsewhere=*/false) == "ordinary ");
  node.next_error = ErrorCode::actor_already_exists;
  CHECK(node.start(record.SerializeAsString()) == "singleton ordinary ");
}

TEST_CASE("an actor is started again with reliable delivery, and with unknown fields") {
  internalpb::Actor record;
  record.set_address("goakt://sys@10.0.0.9:1/consumer");
  record.set_relocatable(true);
  record.mutable_reliable_delivery()->mutable_consumer()->set_producer_name("producer");
  GoNode node;
  CHECK(node.start(record.SerializeAsString()) == "ordinary ");
  internalpb::RemoteSpawnRequest spawn;
  REQUIRE(spawn.ParseFromString(node.last_message));
  CHECK(spawn.actor_name() == "consumer");
  CHECK(spawn.reliable_delivery().consumer().producer_name() == "producer");

  const std::string newer = record.SerializeAsString() + "\x7a\x03new";  // field 15
  CHECK(node.start(newer) == "relocate ");
  CHECK(node.last_message.ends_with(newer));
  node.next_error = ErrorCode::connection_lost;  // as with GoAkt 4.2.13
  CHECK(node.start(newer) == "relocate ordinary ");
}

}  // namespace go_requests_test
