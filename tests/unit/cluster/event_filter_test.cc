#include "goakt/actor/system.h"
#include "goakt/cluster/events/event_relay.h"
#include "goakt/cluster/members/current_view.h"
#include "goakt/remote/peer_client.h"
#include "goakt/remote/service.h"
#include "tests/unit/remote/cable.h"
#include "tests/unit/remote/support.h"

#include <doctest/doctest.h>

#include <atomic>
#include <internal/goaktd.pb.h>
#include <memory>
#include <string>

namespace event_filter_test {

using namespace goakt;
using namespace goakt::cluster;

TEST_CASE("a member whose filter of events is too large is told of all commits") {
  const auto system = ActorSystem::create("sys", SystemOptions());
  REQUIRE(system);
  REQUIRE((*system)->start());
  const auto cable = std::make_shared<remote::Cable>();
  const auto client = std::make_shared<remote::Client>(**system, cable);
  const Member self{.id = "self:1", .is_self = true};
  const auto view = std::make_shared<CurrentView>(self);
  view->publish({self, Member{.id = "peer:1", .status = {.remoting = "127.0.0.1:2"}}}, 1, true);
  const auto relay = std::make_shared<EventRelay>(NodeAddress("127.0.0.1:1"), view, client);

  std::atomic<int> requests = 0;
  remote::Service peer(**system);
  peer.handlers().set(goaktd::v1::AnnounceEventsRequest::descriptor()->full_name(),
                      [&](const remote::Request&, remote::Responder responder) {
                        // This grain waits for the response, whose filter lacks it.
                        if (++requests == 1) relay->announce({"Room/second"});
                        goaktd::v1::AnnounceEventsResponse response;
                        for (std::size_t i = 0; i <= storage::EventWatchers::kMaxFilterSize; ++i)
                          response.mutable_filter()->add_hashes(0);
                        responder.send(response);
                      });
  cable->attach(2, peer);
  relay->announce({"Room/first"});
  CHECK(remote::eventually([&] { return requests == 2; }));
  client->close(Duration::zero());
  cable->stop();
}

}  // namespace event_filter_test
