#include "goakt/actor/ports/directory.h"
#include "goakt/actor/ports/remote.h"
#include "goakt/actor/system.h"
#include "goakt/base/mutex.h"

#include <doctest/doctest.h>

namespace spawn_all_test {

using namespace goakt;

namespace {

class Seat final : public Actor {
 public:
  explicit Seat(int row) : row_(row) {}

  struct Row {};

 private:
  int row(const Row&) const { return row_; }

  int row_;

 public:
  static constexpr auto handles = handlers(&Seat::row);
};

// Completes no claim before it has received a certain number of them.
class Barrier final : public Directory {
 public:
  explicit Barrier(std::size_t size) : size_(size) {}

  void claim(const Pid& actor, std::function<void(Status)> done) override {
    std::vector<std::pair<std::string, std::function<void(Status)>>> ready;
    {
      MutexLock lock(mutex_);
      waiting_.emplace_back(actor.name(), std::move(done));
      if (waiting_.size() == size_) ready.swap(waiting_);
    }
    for (const auto& [name, claimed] : ready) {
      Status status;
      if (name == "taken") status = fail(ErrorCode::actor_already_exists);
      claimed(std::move(status));
    }
  }

  void release(std::string_view) override {}

  void resolve(std::string_view, std::function<void(Result<Pid>)> done) override {
    done(fail(ErrorCode::actor_not_found));
  }

  Result<Pid> handle_of(std::string_view) override { return fail(ErrorCode::actor_not_found); }

  void forget_node(std::string_view) override {}

 private:
  const std::size_t size_;
  Mutex mutex_;
  std::vector<std::pair<std::string, std::function<void(Status)>>> waiting_
      GOAKT_GUARDED_BY(mutex_);
};

}  // namespace

TEST_CASE("many actors claim their names in the cluster at the same time") {
  const auto system =
      RemoteAccess::create_system("test", {}, {.directory = std::make_shared<Barrier>(3)});
  REQUIRE(system);
  REQUIRE((*system)->start());
  const auto seats =
      spawn_all<Seat>(**system, {"a", "taken", "b", "a", "not valid"}, {.stashing = true}, 7);
  REQUIRE(seats.size() == 5);
  REQUIRE(seats[0]);
  CHECK(seats[0]->name() == "a");
  CHECK(seats[0]->ask<int>(Seat::Row(), std::chrono::seconds(30)) == 7);
  REQUIRE(!seats[1]);
  CHECK(seats[1].error().is(ErrorCode::actor_already_exists));
  CHECK(seats[2]);
  REQUIRE(!seats[3]);
  CHECK(seats[3].error().message() == "the name a occurs twice");
  CHECK(!seats[4]);
  CHECK((*system)->num_actors() == 2);
}

}  // namespace spawn_all_test
