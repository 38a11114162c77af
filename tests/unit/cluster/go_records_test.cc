#include "goakt/cluster/go/go_records.h"

#include "goakt/base/async/block_on.h"
#include "goakt/cluster/go/grain_record.h"
#include "goakt/cluster/names/registry.h"
#include "goakt/cluster/store/actor_record.h"
#include "tests/unit/cluster/core/memory_store.h"
#include "tests/unit/manual_executor.h"

#include <doctest/doctest.h>

#include <internal/grain.pb.h>
#include <map>
#include <memory>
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

std::string grain_on(const std::string& host, const std::string& id, bool is_eager = false) {
  internalpb::Grain grain;
  grain.mutable_grain_id()->set_kind("kind");
  grain.mutable_grain_id()->set_value(id);
  grain.set_eager_relocation(is_eager);
  grain.set_host(host);
  grain.set_port(1);
  return grain.SerializeAsString();
}

// A store, and starts on a Go node whose responses a test gives.
struct GoStarts {
  ~GoStarts() { strand->close(); }

  void put(const std::string& host, const std::string& name) {
    store.create("actors::" + name, actor(host, name).encode(), {}, [](const auto&) {});
  }

  coro::Task<Status> spawn(std::string name) {
    auto response =
        strand->call<void>([this, name](auto done) { respond[name] = std::move(done); });
    co_return co_await response;
  }

  void begin(const std::string& name) {
    strand->serve<void>(
        [this, name](const Status& started) { results[name] = started.has_value(); },
        [&] {
          return relocate_to_go_node(store, name, actor("gone", name).encode(), spawn(name));
        });
  }

  std::map<std::string, std::string> contents() {
    std::map<std::string, std::string> all;
    store.list("", [&](const auto& listed) {
      for (const StoreEntry& entry : *listed) all[entry.key] = entry.value;
    });
    return all;
  }

  FakeClock clock;
  MemoryStore store{clock};
  std::shared_ptr<coro::Strand> strand =
      std::make_shared<coro::Strand>(clock, ManualExecutor(clock).executor());
  std::map<std::string, goakt::Callback<void>> respond;
  std::map<std::string, bool> results;
};

}  // namespace

TEST_CASE("the names in a batch of a Go leader are freed, unless another node has them") {
  FakeClock clock;
  MemoryStore store(clock);
  const auto put = [&](const std::string& key, const std::string& value) {
    store.create(key, value, {}, [](const auto& written) { REQUIRE(written); });
  };
  put("actors::crashed", actor("gone", "crashed").encode());
  put("actors::moved", actor("other", "moved").encode());
  put("grains::kind/crashed", grain_on("gone", "kind/crashed"));
  put("grains::kind/moved", grain_on("other", "kind/moved"));
  const Executor executor = ManualExecutor(clock).executor();
  const auto registry = Registry::create(store, clock, executor, executor,
                                         {.node = "here:1", .birthdate = clock.wall()});
  registry->start([](const Status& started) { REQUIRE(started); });
  const auto claims = [&](const std::string& name) {
    bool is_claimed = false;
    registry->serve([&](const Status& s) { is_claimed = s.has_value(); }, &Claims::claim,
                    actor("here", name));
    return is_claimed;
  };
  CHECK_FALSE(claims("crashed"));

  std::vector<std::string> batch;
  for (const char* name : {"crashed", "moved", "left"})
    batch.push_back(actor("gone", name).encode());
  batch.emplace_back("garbage");
  const std::vector sent_grains{grain_on("gone", "kind/crashed"), grain_on("gone", "kind/left"),
                                grain_on("gone", "kind/moved", true),
                                grain_on("gone", "kind/eager", true)};
  CHECK(coro::block_on([&] { return release_go_records(store, "gone:1", batch, sent_grains); }));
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
  REQUIRE(grains.size() == 2);
  // The relocator finds a Go node for the eager one.
  CHECK(grains[0].key == "grains::kind/eager");
  CHECK(GrainRecord::decode(grains[0].value)->is_released);
  CHECK(grains[1].value == grain_on("other", "kind/moved"));
}

TEST_CASE("a record that was removed for a spawn on a Go node returns, unless the actor runs") {
  GoStarts f;
  for (const std::string name : {"interrupted", "unanswered", "refused", "ended"}) {
    f.put("gone", name);
    f.begin(name);
    CHECK_FALSE(f.contents().contains("actors::" + name));
  }
  f.put("go", "unanswered");
  f.respond.at("refused")(fail(ErrorCode::type_not_registered));
  f.put("go", "ended");
  f.respond.at("ended")({});
  CHECK(f.results == std::map<std::string, bool>{{"ended", true}, {"refused", false}});
  f.store.get("actors::ended", [&](const auto& entry) {
    f.store.remove("actors::ended", (*entry)->version, [](const auto&) {});
  });
  // The next leader.
  const auto copies = coro::block_on([&] { return restore_record_copies(f.store); });
  CHECK(copies.value_or(0) == 2);
  CHECK(f.contents() == std::map<std::string, std::string>{
                            {"actors::interrupted", actor("gone", "interrupted").encode()},
                            {"actors::refused", actor("gone", "refused").encode()},
                            {"actors::unanswered", actor("go", "unanswered").encode()}});
}

TEST_CASE("an actor whose record has been removed is not relocated to a Go node") {
  GoStarts f;
  f.begin("stopped");
  CHECK(f.respond.empty());
  CHECK(f.contents().empty());
}

TEST_CASE("a record is not removed while the copy of another one has the key of its copy") {
  GoStarts f;
  f.put("gone", "x");
  f.begin("x");
  f.store.list("goaktd.", [&](const auto& copies) {
    f.store.replace(copies->at(0).key, actor("gone", "y").encode(), copies->at(0).version,
                    [](const auto&) {});
  });
  f.put("gone", "x");
  f.begin("x");
  CHECK_FALSE(f.results.at("x"));
  CHECK(f.contents().contains("actors::x"));
}

}  // namespace go_records_test
