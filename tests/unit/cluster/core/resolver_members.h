#pragma once

#include "goakt/cluster/members/split_brain/deleted_members.h"
#include "goakt/cluster/members/split_brain/split_brain_resolver.h"
#include "tests/unit/cluster/core/memory_store.h"

#include <chrono>
#include <cstddef>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace split_brain_test {

using namespace goakt;
using namespace goakt::cluster;
using namespace std::chrono_literals;
using Kind = SplitBrainStrategy::Kind;
using Ids = std::vector<std::size_t>;

inline constexpr std::size_t kMaxAskedNames = 10;

// Resolvers on a network without delays. The one with the lowest number is the oldest.
class Members {
 public:
  explicit Members(std::size_t size, Kind kind = Kind::keep_majority) {
    Ids all;
    for (std::size_t i = 0; i < size; ++i) {
      add({kind}, all);
      all.push_back(i);
    }
    run_for(1s);
  }

  // Starts a member that gossip introduces to these others. Without etcd, it needs a StoreLease.
  void add(SplitBrainStrategy strategy, const Ids& others, bool has_etcd = true) {
    const std::size_t id = resolvers_.size();
    const auto send = [this, id](const std::string& address, const std::string& bytes,
                                 const std::function<void()>& on_ended) {
      const std::size_t to = std::stoul(address);
      if (is_cut(id, to)) return;
      if (killed.contains(to)) return in_flight_.push_back(on_ended);
      if (go_.contains(to)) return;
      in_flight_.push_back([this, to, bytes] { resolvers_[to].on_message(bytes); });
    };
    resolvers_.emplace_back(
        clock_, SplitBrainOptions{.strategy = strategy, .max_asked_names = kMaxAskedNames},
        has_etcd ? etcd_ : nullptr);
    resolvers_[id].open(
        process(id),
        {[this, send](const auto& to, const auto& bytes) {
           if (!drops_packets) send(to, bytes, [] {});
         },
         [send](const auto& to, const auto& bytes, const auto& on_ended) {
           send(to.address, bytes, on_ended);
         },
         [this, id](const auto& to) {
           exchanges.insert({id, std::stoul(to)});
         },
         [this, id](const auto& address, const auto& on_connected) {
           const std::size_t to = std::stoul(address);
           if (!is_cut(id, to) && !killed.contains(to)) in_flight_.push_back(on_connected);
         },
         [this](const MemberProcess& member) { declared_dead.insert(std::stoul(member.id)); }});
    report({id}, others, Presence::present);
    resolvers_[id].start({.use_of =
                              [id](const std::string& name, Version version) {
                                return name == "on-" + std::to_string(id) && version < 7
                                           ? NameUse::held
                                           : NameUse::none;
                              },
                          .on_deadline = [this, id](TimePoint time) { deadlines_[id] = time; }});
    resolvers_[id].on_tick_needed(
        [this, id](Duration delay) { needed_ticks_[id] = now() + delay; });
  }

  // The same for a GoAkt (Go) node, which ignores heartbeats.
  void add_go(const Ids& others) {
    go_.insert(resolvers_.size());
    add({Kind::off}, others);
  }

  // Starts a member for each letter. A "g" is a GoAkt (Go) node.
  explicit Members(std::string_view kinds) {
    Ids all;
    for (const char kind : kinds) {
      if (kind == 'g')
        add_go(all);
      else
        add({Kind::keep_majority}, all);
      all.push_back(all.size());
    }
    run_for(3s);
  }

  static MemberProcess process(std::size_t id) {
    return {static_cast<std::int64_t>(id) + 1, std::to_string(id), std::to_string(id)};
  }

  // Gossip reports each side to the other one.
  void report(const Ids& one, const Ids& other, Presence presence) {
    for (const std::size_t a : one)
      for (const std::size_t b : other) {
        resolvers_[a].on_member(process(b), presence, !go_.contains(b));
        resolvers_[b].on_member(process(a), presence, !go_.contains(a));
      }
  }

  void cut(const Ids& one, const Ids& other) {
    for (const std::size_t a : one)
      for (const std::size_t b : other) cuts.insert({a, b});
  }

  void split(const Ids& one, const Ids& other) {
    cut(one, other);
    report(one, other, Presence::failed);
  }

  void heal(const Ids& one, const Ids& other) {
    cuts.clear();
    report(one, other, Presence::present);
  }

  // Returns the first letter of the state of each member afterwards.
  std::string run_for(Duration time) {
    for (; time > 0s; time -= 200ms) {
      for (auto& [id, needed] : needed_ticks_) {
        if (needed > now()) continue;
        needed = TimePoint::max();
        resolvers_[id].tick();
        ++ticks;
      }
      for (; !in_flight_.empty(); in_flight_.pop_front()) in_flight_.front()();
      clock_.advance(200ms);
    }
    std::string states;
    for (auto& resolver : resolvers_) states += to_string(resolver.status().state).front();
    return states;
  }

  // The result is set when the call has ended.
  auto admit(std::size_t id, const std::string& name, bool asks_all, Version version = 0) {
    auto result = std::make_shared<std::optional<Status>>();
    resolvers_[id].admit(name, version, asks_all,
                         [result](Status status) { *result = std::move(status); });
    return result;
  }

  FakeClock& clock() { return clock_; }

  TimePoint now() const { return clock_.now(); }

  // Returns true if the last deadline of the member lets its actors run after that time.
  bool may_run_in(std::size_t id, Duration time) const {
    return !deadlines_.contains(id) || clock_.now() + time < deadlines_.at(id);
  }

  SplitBrainResolver& operator[](std::size_t id) { return resolvers_[id]; }

  std::set<std::pair<std::size_t, std::size_t>> cuts;
  // The members that have asked gossip for an exchange, each with its partner.
  std::set<std::pair<std::size_t, std::size_t>> exchanges;
  // Those that reach these members get proof that they have ended.
  std::set<std::size_t> killed;
  std::set<std::size_t> declared_dead;
  int ticks = 0;  // A member gets only those that it has asked for.
  bool drops_packets = false;

 private:
  bool is_cut(std::size_t a, std::size_t b) const {
    return cuts.contains({a, b}) || cuts.contains({b, a});
  }

  std::set<std::size_t> go_;
  std::map<std::size_t, TimePoint> deadlines_;
  std::map<std::size_t, TimePoint> needed_ticks_;
  FakeClock clock_;
  std::shared_ptr<Store> etcd_ = std::make_shared<MemoryStore>(clock_);
  std::deque<SplitBrainResolver> resolvers_;
  std::deque<std::function<void()>> in_flight_;
};

}  // namespace split_brain_test
