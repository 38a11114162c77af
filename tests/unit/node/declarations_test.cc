#include "goakt/base/random.h"
#include "goakt/node/declarations/changes.h"
#include "goakt/node/declarations/desired_state.h"

#include <doctest/doctest.h>

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <utility>
#include <vector>

namespace declarations_test {

using namespace goakt;
using namespace goakt::declarations;
using Action = ActorChange::Action;

namespace {

// A cluster whose members carry out each step at once.
struct Model {
  struct Running {
    cluster::MemberId member;
    Declaration started;
  };

  explicit Model(int size) {
    for (int number = 0; number < size; ++number) {
      cluster::Host host;
      host.name = host.node.name = "n" + std::to_string(number);
      host.id = cluster::MemberId(host.name + ":1");
      host.node.zone = number == 0 ? "east" : "west";
      if (number % 2 == 0) host.node.roles = {"edge"};
      host.kinds = {"a", "b"};
      hosts.push_back(host);
    }
  }

  cluster::ClusterView view(std::size_t self = 0) const {
    std::vector<cluster::Member> members(hosts.begin(), hosts.end());
    members.at(self).is_self = true;
    return cluster::ClusterView(members);
  }

  // Returns the number of records that it has written.
  std::size_t commit(const records::Transaction& transaction) {
    const std::vector<records::Row> rows = transaction.writes();
    for (const records::Row& row : rows) stored.set(row);
    return rows.size();
  }

  Changes apply(const Submission& submission) {
    Observed observed;
    for (const auto& [path, actor] : running) {
      if (is_declared(path, stored, view(), true) && hold_of(stored, path) != Hold::retired)
        observed.running[path] = actor.started.kind == "b";
    }
    looked_up = names_in_doubt(submission, observed, view(), true, declarations_in(stored));
    for (const auto& [path, actor] : running)
      if (top_of(path) == path && looked_up.contains(path))
        observed.kinds[path] = actor.started.kind;
    records::Transaction transaction(stored);
    Changes changes = submit(submission, observed, view(), true, transaction);
    written = commit(transaction);
    return changes;
  }

  void set_hold(const std::string& path, Hold hold) {
    records::Transaction transaction(stored);
    transaction.put(kHolds, path, hold);
    commit(transaction);
  }

  void end(const std::string& path) {
    std::erase_if(running, [&](const auto& entry) {
      return entry.first == path || entry.first.starts_with(path + "/");
    });
  }

  // Returns the number of steps that the member has taken.
  std::size_t reconcile(const cluster::MemberId& self) {
    const Wanted wanted = wanted_actors(declarations_in(stored), view(), true);
    std::set<std::string> paths;
    for (const auto& entry : wanted.actors) paths.insert(entry.first);
    for (const auto& hold : stored.list(kHolds)) paths.insert(hold.key);
    const auto place_of = [&](const std::string& path) {
      const auto found = running.find(path);
      if (found == running.end()) return Place::nowhere;
      if (found->second.member == self) return Place::here;
      return top_of(path) == path ? Place::elsewhere : Place::nowhere;
    };
    DeclaredSteps steps = plan_declared(
        wanted, stored, self, std::vector<std::string>(paths.begin(), paths.end()), place_of);
    const auto start = [&](const std::string& path, const cluster::MemberId& member) {
      const bool is_new =
          running.emplace(path, Running{member, wanted.actors.at(path).declared()}).second;
      REQUIRE(is_new);
    };
    for (const std::string& path : steps.starts_here) start(path, self);
    steps.starts.hosts = hosts;
    const cluster::Plan plan = cluster::plan({}, rules, steps.starts);
    for (const cluster::PlannedMove& step : plan.starts) start(step.name, step.to);
    for (const std::string& path : steps.stops) end(path);
    records::Transaction transaction(stored);
    for (const std::string& path : steps.releases) transaction.remove(kHolds, path);
    return commit(transaction) + steps.stops.size() + steps.starts_here.size() + plan.starts.size();
  }

  void settle() {
    for (int round = 0; round < 10; ++round) {
      std::size_t steps = 0;
      for (const cluster::Host& host : hosts) steps += reconcile(host.id);
      if (steps == 0) return;
    }
    FAIL("the members do not come to rest");
  }

  std::string names() const {
    std::string text;
    for (const auto& entry : running) text += (text.empty() ? "" : " ") + entry.first;
    return text;
  }

  std::vector<cluster::Host> hosts;
  cluster::PlacementRules rules;
  records::Snapshot stored;
  std::map<std::string, Running> running;
  std::size_t written = 0;
  std::set<std::string> looked_up;
};

Declaration one(const std::string& kind, const std::string& source = "shop") {
  return {.source = source, .kind = kind};
}

Declaration many(const std::string& kind, std::uint32_t count) {
  return {.source = "shop", .kind = kind, .scale = Scale::counted, .count = count};
}

Submission shop(Declarations declared, bool prunes = false) {
  return {"shop", std::move(declared), prunes};
}

std::string describe(const Changes& changes) {
  const std::map<Action, std::string> words{{Action::start, "start"},
                                            {Action::adopt, "adopt"},
                                            {Action::restart, "restart"},
                                            {Action::stop, "stop"}};
  std::string text;
  for (const ActorChange& change : changes.actors)
    text += words.at(change.action) + " " + change.path + (change.loses_state ? "!" : "") + ";";
  return text;
}

Declarations random_declarations(Rng& random) {
  Declarations all;
  for (const std::string key : {"x", "x/p", "x/p/q", "y", "y/p", "z"}) {
    const bool is_top = top_of(key) == key;
    if (random.below(4) == 0 || (!is_top && !all.contains(parent_of(key)))) continue;
    Declaration declared = one(random.below(2) == 0 ? "a" : "b");
    declared.options = std::to_string(random.below(2));
    declared.scale = static_cast<Scale>(is_top ? random.below(4) : 2 * random.below(2));
    if (declared.scale == Scale::counted)
      declared.count = static_cast<std::uint32_t>(random.below(4));
    if (is_top && random.below(3) == 0) declared.role = "edge";
    all.emplace(key, declared);
  }
  return all;
}

// Names the actors without the code under test.
void expect_actors(const Model& model, const Declarations& all, const std::string& parent_key,
                   const std::string& prefix, std::map<std::string, Declaration>& expected) {
  for (const auto& [key, declared] : all) {
    if (parent_of(key) != parent_key) continue;
    std::vector<std::string> suffixes;
    if (declared.scale == Scale::one || declared.scale == Scale::singleton) suffixes = {""};
    for (std::uint32_t i = 0; i < declared.count; ++i) suffixes.push_back("-" + std::to_string(i));
    for (const cluster::Host& host : model.hosts)
      if (declared.scale == Scale::each_node && (declared.role.empty() || !host.node.roles.empty()))
        suffixes.push_back("-" + host.name);
    for (const std::string& suffix : suffixes) {
      const std::string path = (prefix + last_name_of(key)).append(suffix);
      expected.emplace(path, declared);
      expect_actors(model, all, key, path + "/", expected);
    }
  }
}

void disturb(Model& model, Rng& random) {
  const std::uint64_t choice = random.below(8);
  if (choice < 2) {
    model.apply(shop(random_declarations(random), random.below(2) == 0));
  } else if (choice < 5 || model.running.empty()) {
    model.reconcile(model.hosts.at(random.below(model.hosts.size())).id);
  } else if (choice == 5 && model.hosts.size() > 1) {
    const cluster::MemberId lost = model.hosts.back().id;
    std::erase_if(model.running, [&](const auto& entry) { return entry.second.member == lost; });
    model.hosts.pop_back();
  } else {
    auto victim = model.running.begin();
    std::advance(victim, static_cast<int>(random.below(model.running.size())));
    const std::string path = victim->first;
    if (choice == 6) model.set_hold(path, random.below(2) == 0 ? Hold::stopped : Hold::passivated);
    model.end(path);
  }
}

}  // namespace

TEST_CASE("from any state, reconciling reaches the declarations, and a second plan is empty") {
  for (std::uint64_t seed = 0; seed < 300; ++seed) {
    CAPTURE(seed);
    Rng random(seed);
    Model model(1 + static_cast<int>(random.below(4)));
    for (std::uint64_t step = random.below(40); step != 0; --step) disturb(model, random);
    const Submission last = shop(random_declarations(random), true);
    const Changes first = model.apply(last);
    REQUIRE(first.refusals.empty());
    model.settle();

    std::map<std::string, Declaration> expected;
    expect_actors(model, last.declarations, "", "", expected);
    CAPTURE(model.names());
    REQUIRE(model.running.size() == expected.size());
    for (const auto& entry : model.running) {
      const auto found = expected.find(entry.first);
      REQUIRE(expected.contains(entry.first));
      const Declaration& started = entry.second.started;
      CHECK(started.kind == found->second.kind);
      CHECK(started.options == found->second.options);
      CHECK(started.role == found->second.role);
      const cluster::MemberId& member = entry.second.member;
      CHECK(member.text() == model.running.at(top_of(entry.first)).member.text());
      if (!started.role.empty()) CHECK((member.text() == "n0:1" || member.text() == "n2:1"));
      if (found->second.scale == Scale::each_node)
        CHECK(entry.first.ends_with(member.text().substr(0, 2)));
    }
    const Changes second = model.apply(last);
    CHECK(describe(second) == "");
    CHECK(second.declarations.empty());
    CHECK(model.written == 0);
    CHECK(model.stored.list(kHolds).empty());
  }
}

TEST_CASE("a change of the count adds or removes the highest numbers, and leaves the others") {
  Model model(3);
  CHECK(describe(model.apply(shop({{"g", many("b", 2)}}))) == "start g-0;start g-1;");
  model.settle();
  CHECK(describe(model.apply(shop({{"g", many("b", 3)}}))) == "start g-2;");
  model.settle();
  CHECK(describe(model.apply(shop({{"g", many("b", 1)}}))) == "stop g-1!;stop g-2!;");
  model.settle();
  CHECK(model.names() == "g-0");
}

TEST_CASE("only the names of its source that do not run are looked up for a submission") {
  Model model(1);
  model.apply({"other", {{"theirs", one("a", "other")}}});
  model.apply(shop({{"g", many("b", 2)}}));
  model.settle();
  model.end("theirs");
  model.end("g-0");
  model.apply(shop({{"g", many("b", 2)}}));
  CHECK(model.looked_up.empty());
  model.apply(shop({{"g", many("b", 3)}, {"spawned/c", one("a")}}));
  CHECK((model.looked_up == std::set<std::string>{"g-0", "g-2", "spawned", "spawned/c"}));
}

TEST_CASE("a restart or a stop is a loss only if the actor has state, and covers its children") {
  Model model(1);
  model.apply(shop({{"p", one("a")}, {"p/c", one("a")}, {"q", one("b")}}));
  model.settle();
  CHECK(describe(model.apply(shop({{"p", one("b")}, {"p/c", one("a")}}, true))) ==
        "restart p;stop q!;");
}

TEST_CASE("an actor that no member has reported counts as a loss if it can be somewhere") {
  Model model(1);
  model.apply(shop({{"p", one("b")}}));
  const auto prune = [&](const Observed& observed) {
    records::Transaction transaction(model.stored);
    return describe(submit(shop({}, true), observed, model.view(), true, transaction));
  };
  Observed silent;
  silent.is_complete = false;
  Observed waiting;
  waiting.kinds["p"] = "";
  Observed taken;
  taken.taken.insert("p");
  CHECK(prune(Observed()) == "stop p;");
  CHECK(prune(silent) == "stop p!;");
  CHECK(prune(waiting) == "stop p!;");
  CHECK(prune(taken) == "");
}

TEST_CASE("pruning stops only what the same source has declared, and only if it is asked for") {
  Model model(2);
  model.apply({"other", {{"theirs", one("a", "other")}}});
  model.apply(shop({{"old", one("a")}, {"kept", one("a")}}));
  model.settle();
  model.running.emplace("spawned", Model::Running{model.hosts[0].id, one("a")});
  const Changes unpruned = model.apply(shop({{"kept", one("a")}}));
  REQUIRE(unpruned.unpruned.size() == 1);
  CHECK(unpruned.unpruned[0] == "old");
  CHECK(model.written == 0);
  model.apply(shop({{"kept", one("a")}}, true));
  model.settle();
  CHECK(model.names() == "kept spawned theirs");
}

TEST_CASE("a name of two declarations or of another kind, and too many actors, change nothing") {
  Model model(1);
  model.apply({"other", {{"theirs", one("a", "other")}, {"g-1", one("a", "other")}}});
  model.running.emplace("spawned", Model::Running{model.hosts[0].id, one("a")});
  const auto refusal = [&](Declarations declared) {
    declared.emplace("fine", one("a"));
    const Changes changes = model.apply(shop(declared));
    CHECK(model.written == 0);
    REQUIRE(changes.refusals.size() == 1);
    return changes.refusals[0].key + " " + changes.refusals[0].field;
  };
  CHECK(refusal({{"theirs", one("a")}}) == "theirs name");
  CHECK(refusal({{"g", many("a", 2)}}) == "g name");
  CHECK(refusal({{"spawned", one("b")}}) == "spawned kind");
  CHECK(refusal({{"h", many("a", 1'000)}, {"h/c", many("a", 1'000)}}) == "h/c count");
  CHECK(describe(model.apply(shop({{"spawned", one("a")}}))) == "adopt spawned;");
}

TEST_CASE("an actor that runs with other options is restarted instead of adopted") {
  Model model(1);
  Observed observed;
  observed.kinds = {{"other", "a"}, {"same", "a"}};
  observed.outdated = {"other"};
  const Submission submission = shop({{"other", one("a")}, {"same", one("a")}});
  records::Transaction transaction(model.stored);
  CHECK(describe(submit(submission, observed, model.view(), true, transaction)) ==
        "restart other!;adopt same;");
  model.commit(transaction);
  CHECK((hold_of(model.stored, "other") == Hold::retired));
  CHECK(!hold_of(model.stored, "same").has_value());
}

TEST_CASE("of two applies that race, the second is outdated") {
  Model model(1);
  records::Transaction slow(model.stored);
  submit({"other", {{"g-0", one("a", "other")}}}, {}, model.view(), true, slow);
  model.apply(shop({{"g", many("a", 1)}}));
  CHECK(slow.is_outdated_by(model.stored));
}

TEST_CASE("the actors of a count are spread evenly over the zones, not over the members") {
  Model model(3);
  cluster::PlacementPolicy policy;
  policy.zones.spreads = true;
  model.rules.set_policy("a", policy);
  model.apply(shop({{"g", many("a", 12)}}));
  model.settle();
  std::map<std::string, int> counts;
  for (const auto& entry : model.running) ++counts[entry.second.member.text()];
  CHECK(counts["n0:1"] == 6);
  CHECK(counts["n1:1"] == 3);
}

TEST_CASE("an entry of the configuration is declared until no present member lists it") {
  const Model model(2);
  const Declarations both{{"x", one("a", kConfiguration)}};
  Declarations all = with_configuration({}, both, model.view(0));
  all = with_configuration(all, both, model.view(1));
  all = with_configuration(all, {}, model.view(0));
  REQUIRE(all.contains("x"));
  CHECK(all.at("x").listed_by.size() == 1);
  CHECK(with_configuration(all, {}, model.view(1)).empty());
  CHECK(with_configuration(all, {}, Model(1).view(0)).empty());
}

TEST_CASE("a path is found among the declarations without listing the others") {
  Model model(1);
  model.apply(shop({{"a-b", many("a", 2)}, {"a-b/c", many("a", 1)}, {"code/d", one("a")}}));
  for (const char* const path : {"a-b-1", "a-b-0/c-0", "code/d"})
    CHECK(is_declared(path, model.stored, model.view(), true));
  for (const char* const path : {"a-b", "a-b-2", "a-b-01", "a-b/c-0", "a-b-0/c", "code", "-", ""})
    CHECK(!is_declared(path, model.stored, model.view(), true));
}

TEST_CASE("the options of a declaration are stored completely") {
  const auto supervisor = std::make_shared<Supervisor>();
  supervisor->strategy(SupervisionStrategy::one_for_all).any_error(Directive::restart);
  supervisor->directive("shop.Fatal", Directive::stop).retry(3, std::chrono::seconds(7));
  SpawnOptions options;
  options.passivation = Passivation::messages_count_based(5);
  options.supervisor = supervisor;
  options.stashing = true;
  options.init_timeout = std::chrono::seconds(2);
  options.relocatable = false;
  Kinds kinds;
  const Result<SpawnOptions> read = decode_options(encode_options(options).value_or(""), kinds);
  REQUIRE(read.has_value());
  CHECK((read->passivation == options.passivation));
  CHECK((read->stashing && !read->relocatable && read->init_timeout.has_value()));
  REQUIRE(static_cast<bool>(read->supervisor));
  CHECK((read->supervisor->directive_for("other") == Directive::restart));
  CHECK((read->supervisor->directive_for("shop.Fatal") == Directive::stop));
  CHECK(read->supervisor->max_retries() == 3);
  CHECK(encode_options(*read).value_or("a") == encode_options(options).value_or("b"));
}

}  // namespace declarations_test
