#include "goakt/durable/storage/marks/known_commits.h"

#include "goakt/base/random.h"
#include "goakt/durable/storage/lease/server_rule.h"

#include <doctest/doctest.h>

#include <cstdint>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <utility>
#include <vector>

namespace known_commits_test {
namespace {

using namespace goakt;
using namespace goakt::storage;

constexpr Uuid kStore(1, 1);

// The data of a server. Copying it models a backup or a replica.
struct Database {
  ServerId id = 1;
  std::uint64_t generation = 7;
  ServerId latest = 0;
  std::map<std::pair<ServerId, std::int64_t>, std::int64_t> counters = {};
  std::vector<ServerId> forgiven = {};
  std::string served_at = {};
  std::set<int> commits = {};

  Database run_as(ServerId server) const {
    Database copy = *this;
    copy.id = server;
    return copy;
  }

  Mark raise(std::int64_t slot, std::int64_t step = 1) {
    if (step > 0) latest = id;
    return {id, slot, counters[{id, slot}] += step};
  }

  StoreHistory history() const {
    StoreHistory found{id, generation, latest, {}, forgiven, "here", served_at};
    for (const auto& [counter, value] : counters)
      found.marks.push_back({counter.first, counter.second, value});
    return found;
  }
};

Fitness examine(KnownCommits& known, const Database& database) {
  REQUIRE(known.examine(kStore, [&] { return database.history(); }));
  known.choose(database.id);
  return known.fitness();
}

void commit(KnownCommits& known, Database& database, std::int64_t slot = 0) {
  const Mark mark = database.raise(slot);
  known.add({&mark, 1});
}

struct ServingNode {
  ServingNode() { REQUIRE(examine(known, primary) == Fitness::complete); }

  KnownCommits known;
  Database primary;
};

TEST_CASE_FIXTURE(ServingNode, "marks: other commits do not make up for a lost one") {
  commit(known, primary);
  Database replica = primary.run_as(2);
  commit(known, primary);
  commit(known, primary, 1);
  for (int i = 0; i < 10; ++i) replica.raise(0);
  CHECK(examine(known, replica) == Fitness::behind);
  CHECK(known.status().missing == 2);
  CHECK_FALSE(known.check_commit(replica.id));
  // It has commits of its own, so the former primary is no way out either.
  CHECK(known.fitness_of(primary.id) == Fitness::behind);
}

TEST_CASE_FIXTURE(ServingNode, "marks: a late response of the former primary is noticed") {
  const Database replica = primary.run_as(2);
  REQUIRE(examine(known, replica) == Fitness::complete);
  commit(known, primary);
  CHECK(known.fitness() == Fitness::behind);
}

TEST_CASE_FIXTURE(ServingNode, "marks: a commit during the examination is not taken for lost") {
  const auto read = [&] {
    StoreHistory history = primary.history();
    commit(known, primary);
    return history;
  };
  REQUIRE(known.examine(kStore, read));
  CHECK(known.fitness() == Fitness::complete);
  CHECK(known.marks().counters == std::vector<Mark>{{1, 0, 1}});
}

TEST_CASE_FIXTURE(ServingNode,
                  "marks: a node goes back to a former primary only with its members") {
  Database replica = primary.run_as(2);
  REQUIRE(examine(known, replica) == Fitness::complete);
  known.add_visit(replica.raise(0, 0));
  CHECK(examine(known, primary) == Fitness::behind);
  known.follow(primary.id);
  CHECK(known.fitness() == Fitness::complete);
  commit(known, replica);
  CHECK(known.fitness() == Fitness::behind);
}

TEST_CASE_FIXTURE(ServingNode, "marks: only commits of the same generation count from a peer") {
  known.merge({primary.generation + 1, {{9, 0, 5}}});
  known.merge({primary.generation, {{9, 0, 0}}});
  CHECK(known.fitness() == Fitness::complete);
  known.merge({primary.generation, {{9, 0, 5}}});
  CHECK(known.status().missing == 5);
}

TEST_CASE_FIXTURE(ServingNode, "marks: those of a peer count even if they precede the database") {
  const Database replica = primary.run_as(2);
  commit(known, primary);
  KnownCommits starting;
  starting.merge({primary.generation + 1, {{9, 0, 5}}});
  starting.merge(known.marks());
  CHECK(examine(starting, replica) == Fitness::behind);
  CHECK(starting.status().missing == 1);
}

TEST_CASE_FIXTURE(ServingNode, "marks: those of a peer count after an outdated data.dir") {
  commit(known, primary);
  const Marks outdated = known.marks();
  Database accepted = primary.run_as(2);
  ++accepted.generation;
  REQUIRE(examine(known, accepted) == Fitness::complete);
  commit(known, accepted);
  const Database replica = accepted.run_as(3);
  KnownCommits returning([&](Uuid) { return KeptMarks{outdated}; });
  REQUIRE(returning.examine(kStore, [&] { return accepted.history(); }));
  commit(known, accepted);
  returning.merge(known.marks());
  CHECK(examine(returning, replica) == Fitness::behind);
  CHECK(returning.status().missing == 1);
  // That commit has followed the examination of its server.
  CHECK(returning.fitness_of(accepted.id) == Fitness::complete);
}

TEST_CASE_FIXTURE(ServingNode, "marks: those of a peer outlast the examination of a copy") {
  const Database replica = primary.run_as(2);
  Database copy = primary.run_as(3);
  copy.served_at = "production";
  commit(known, primary);
  KnownCommits starting;
  SUBCASE("they precede it") {
    starting.merge(known.marks(), primary.id);
    CHECK(examine(starting, copy) == Fitness::copy);
  }
  SUBCASE("they follow it") {
    REQUIRE(examine(starting, copy) == Fitness::copy);
    starting.merge(known.marks(), primary.id);
    CHECK(starting.fitness() == Fitness::copy);
  }
  CHECK(examine(starting, replica) == Fitness::behind);
  CHECK(starting.status().missing == 1);
  CHECK(starting.marks() == known.marks());
}

TEST_CASE_FIXTURE(ServingNode, "marks: a new machine reads no backup that its members refuse") {
  Database restored = primary.run_as(2);
  restored.served_at = "production";
  commit(known, primary);
  KnownCommits newcomer;
  REQUIRE(examine(newcomer, restored) == Fitness::copy);
  newcomer.merge(known.marks(), restored.id);
  CHECK(newcomer.fitness() == Fitness::behind);
  CHECK(newcomer.status().missing == 1);
  CHECK(newcomer.acceptance().forgiven == std::vector<ServerId>{primary.id});
}

TEST_CASE_FIXTURE(ServingNode, "marks: an accepted loss also covers what an absent node knows") {
  Database restored = primary.run_as(2);
  commit(known, primary);
  KnownCommits absent;
  REQUIRE(examine(absent, primary) == Fitness::complete);
  commit(absent, primary);
  REQUIRE(examine(known, restored) == Fitness::behind);
  restored.forgiven = known.acceptance().forgiven;
  restored = restored.run_as(3);
  ++restored.generation;
  CHECK(examine(known, restored) == Fitness::complete);
  CHECK(examine(absent, restored) == Fitness::complete);
}

TEST_CASE_FIXTURE(ServingNode, "marks: a copy teaches a node nothing, so it remains a copy") {
  commit(known, primary);
  Database copy = primary.run_as(2);
  copy.served_at = "production";
  KnownCommits drill;
  CHECK(examine(drill, copy) == Fitness::copy);
  drill.merge(known.marks());
  CHECK(drill.marks() == Marks());
  CHECK(drill.check_commit(copy.id).error().is(ErrorCode::permission_denied));
  CHECK(drill.acceptance().forgiven.empty());
  // For a node with marks, it is only a new address.
  CHECK(examine(known, copy) == Fitness::complete);
}

TEST_CASE_FIXTURE(ServingNode,
                  "marks: copied marks exclude a server, but make no copy the original") {
  Database backup = primary.run_as(2);
  backup.served_at = "production";
  commit(known, primary);
  Database copy = primary.run_as(3);
  copy.served_at = "production";
  KnownCommits clone([&](Uuid) { return KeptMarks{known.marks(), /*is_copied=*/true}; });
  CHECK(examine(clone, backup) == Fitness::behind);
  CHECK(examine(clone, copy) == Fitness::copy);
  CHECK(clone.marks() == Marks());
  CHECK(examine(clone, primary) == Fitness::complete);
  CHECK(clone.marks() == known.marks());
}

TEST_CASE_FIXTURE(ServingNode, "marks: a commit that was never acknowledged stops no cluster") {
  commit(known, primary);
  Database successor = primary.run_as(2);
  primary.raise(0);  // It waits for the synchronous standby when the server crashes.
  const Database restarted = primary.run_as(3);
  REQUIRE(examine(known, successor) == Fitness::complete);
  commit(known, successor);
  CHECK(examine(known, restarted) == Fitness::behind);
  CHECK(examine(known, successor) == Fitness::complete);

  // A new machine cannot tell which server is right, until a member tells it.
  KnownCommits newcomer;
  const Database restarted_successor = successor.run_as(4);
  REQUIRE(newcomer.examine(kStore, [&] { return restarted.history(); }));
  CHECK(examine(newcomer, restarted_successor) == Fitness::behind);
  CHECK(newcomer.fitness_of(restarted.id) == Fitness::behind);
  known.merge(newcomer.marks());
  CHECK(known.fitness() == Fitness::complete);
  newcomer.merge(known.marks());
  CHECK(newcomer.fitness() == Fitness::complete);
}

TEST_CASE_FIXTURE(ServingNode, "marks: the older marks of a peer are not taken for lost") {
  commit(known, primary);
  const Marks older = known.marks();
  Database restarted = primary.run_as(2);
  restarted.raise(0);
  KnownCommits newcomer;
  REQUIRE(examine(newcomer, restarted) == Fitness::complete);
  newcomer.merge(older);
  CHECK(newcomer.fitness() == Fitness::complete);
}

TEST_CASE("marks: a starting node compares all hosts, even if a lease is renewed on the first") {
  KnownCommits known;
  const Database former;
  const Database other = former.run_as(2);
  const ServerRule rule{.known = &known};
  const ServerIdentity served{.id = former.id, .is_served = true};
  REQUIRE(known.examine(kStore, [&] { return former.history(); }));
  CHECK_FALSE(rule.prefers(served));
  REQUIRE(known.examine(kStore, [&] { return other.history(); }));
  CHECK(rule.is_worse({.id = other.id}, served));
  rule.choose(served);
  CHECK(rule.prefers(served));
}

TEST_CASE("marks: in random histories, a server is complete if and only if it has all commits") {
  for (std::uint64_t seed = 1; seed <= 200; ++seed) {
    CAPTURE(seed);
    Rng random(seed);
    Marks file;
    auto known = std::make_unique<KnownCommits>();
    Database current;
    std::vector<Database> backups{current};
    REQUIRE(examine(*known, current) == Fitness::complete);
    for (int step = 2; step < 60; ++step) {
      const auto server = static_cast<ServerId>(step);
      if (random.chance(0.5)) {
        commit(*known, current, static_cast<std::int64_t>(random.below(3)));
        current.commits.insert(step);
      } else if (random.chance(0.5)) {
        backups.push_back(current);
      } else if (random.chance(0.3)) {
        file = known->marks();
        known = std::make_unique<KnownCommits>([&file](Uuid) { return KeptMarks{file}; });
        REQUIRE(examine(*known, current) == Fitness::complete);
      } else {
        const Database other = backups[random.below(backups.size())].run_as(server);
        const bool has_all = other.commits == current.commits;
        REQUIRE((examine(*known, other) == Fitness::complete) == has_all);
        if (has_all) current = other;
      }
    }
  }
}

}  // namespace
}  // namespace known_commits_test
