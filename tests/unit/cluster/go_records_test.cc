#include "goakt/cluster/go/go_records.h"

#include "goakt/cluster/names/registry.h"
#include "goakt/cluster/store/actor_record.h"
#include "tests/unit/cluster_core/memory_store.h"

#include <doctest/doctest.h>

#include <internal/grain.pb.h>
#include <map>
#include <string>
#include <vector>

namespace go_records_test {

using namespace goakt;
using namespace goakt::cluster;

namespace {

ActorRecord actor(const std::string& host, const std::string& name) {
  return {.address = *Address::parse("goakt://sys@" + host + ":1/" + name),
          .kind = "main.echo",
          .relocatable = true};
}

std::string grain_on(const std::string& host) {
  internalpb::Grain grain;
  grain.set_host(host);
  grain.set_port(1);
  return grain.SerializeAsString();
}

}  // namespace

TEST_CASE("the names in a batch of a Go leader are freed, unless another node has them") {
  FakeClock clock;
  MemoryStore store(clock);
  const auto put = [&](const std::string& key, const std::string& value) {
    store.create(key, value, {}, [](const auto& written) { REQUIRE(written); });
  };
  put("actors::crashed", actor("gone", "crashed").encode());
  put("actors::moved", actor("other", "moved").encode());
  put("grains::kind/crashed", grain_on("gone"));
  put("grains::kind/moved", grain_on("other"));
  const auto registry =
      Registry::create(store, clock, {.node = "here:1", .birthdate = clock.wall()});
  registry->start([](const Status& started) { REQUIRE(started); });
  const auto claims = [&](const std::string& name) {
    bool is_claimed = false;
    registry->claim(actor("here", name), [&](const Status& s) { is_claimed = s.has_value(); });
    return is_claimed;
  };
  CHECK_FALSE(claims("crashed"));

  std::vector<std::string> batch;
  for (const char* name : {"crashed", "moved", "left"})
    batch.push_back(actor("gone", name).encode());
  batch.emplace_back("garbage");
  CHECK(release_go_records(store, "gone:1", batch, {"kind/crashed", "kind/moved", "kind/left"}));
  CHECK(claims("crashed"));
  CHECK_FALSE(claims("moved"));
  // An actor that this node does not start is not forgotten.
  bool is_awaited = false;
  registry->resolve("left", [&](const Result<Address>& found) {
    is_awaited = !found && found.error().is(ErrorCode::relocation_in_progress);
  });
  CHECK(is_awaited);
  std::vector<StoreEntry> grains;
  store.list("grains::", [&](const auto& listed) { grains = *listed; });
  registry->close();
  REQUIRE(grains.size() == 1);
  CHECK(grains[0].key == "grains::kind/moved");
}

TEST_CASE("a record that was removed for a spawn on a Go node returns, unless the actor runs") {
  FakeClock clock;
  MemoryStore store(clock);
  const auto contents = [&] {
    std::map<std::string, std::string> all;
    store.list("", [&](const auto& listed) {
      for (const StoreEntry& entry : *listed) all[entry.key] = entry.value;
    });
    return all;
  };
  const auto put = [&](const std::string& host, const std::string& name) {
    store.create("actors::" + name, actor(host, name).encode(), {}, [](const auto&) {});
  };
  for (const std::string name : {"interrupted", "started", "ended"}) {
    put("gone", name);
    CHECK(set_record_aside(store, name, actor("gone", name).encode()));
    CHECK_FALSE(contents().contains("actors::" + name));
  }
  put("go", "started");
  CHECK(discard_record_copy(store, actor("gone", "ended").encode()));
  // The next leader.
  CHECK(restore_record_copies(store).value_or(0) == 2);
  CHECK(contents() == std::map<std::string, std::string>{
                          {"actors::interrupted", actor("gone", "interrupted").encode()},
                          {"actors::started", actor("go", "started").encode()}});
}

TEST_CASE("a record is not removed while the copy of another one has the key of its copy") {
  FakeClock clock;
  MemoryStore store(clock);
  const auto list = [&](const std::string& prefix) {
    std::vector<StoreEntry> entries;
    store.list(prefix, [&](const auto& listed) { entries = *listed; });
    return entries;
  };
  const std::string record = actor("gone", "x").encode();
  REQUIRE(set_record_aside(store, "x", record));
  CHECK(set_record_aside(store, "x", record));
  const StoreEntry copy = list("goaktd.").at(0);
  store.replace(copy.key, actor("gone", "y").encode(), copy.version, [](const auto&) {});
  store.create("actors::x", record, {}, [](const auto&) {});
  CHECK_FALSE(set_record_aside(store, "x", record));
  CHECK(list("actors::").size() == 1);
}

}  // namespace go_records_test
