#pragma once

#include "goakt/base/clock.h"
#include "goakt/cluster/dmap/member.h"

#include <algorithm>
#include <cstddef>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <utility>
#include <vector>

namespace goakt::dmap::test {

// Members of a distributed map in one thread, with a clock that the test drives. Requests take no
// time, but each one is handled only after the code that sent it has returned.
class MapCluster {
 public:
  explicit MapCluster(Config config = {}) : config_(config) {}

  // Starts a member and tells the others about it. Its clock is ahead by `shift`.
  void add(const std::string& name, Duration shift = {}) {
    clock_.advance(std::chrono::milliseconds(1));
    shift_clock(name, shift);
    add(MemberRecord::make(name, (clock_.wall() + shift).time_since_epoch().count(), "{}"));
  }

  void add(const MemberRecord& record) {
    auto node = std::make_unique<Node>(*this, record, config_);
    Member& member = *node->member;
    nodes_[record.name] = std::move(node);
    announce();
    member.start();
    run();
  }

  // The process of the member ends. The others notice that at once.
  void remove(const std::string& name) {
    nodes_.erase(name);
    announce();
    run();
  }

  // A new process replaces the member. It begins a map of its own before it meets the others, which
  // have not noticed the end of its predecessor.
  void restart_alone(const std::string& name) {
    const auto record = MemberRecord::make(name, clock_.wall().time_since_epoch().count(), "{}");
    nodes_[name] = std::make_unique<Node>(*this, record, config_);
    member(name).start();
    advance(std::chrono::milliseconds(100));
    announce();
    run();
  }

  void advance(Duration duration) {
    constexpr Duration kStep = std::chrono::milliseconds(50);
    for (Duration passed{}; passed < duration; passed += kStep) {
      clock_.advance(kStep);
      for (auto& [name, node] : nodes_) node->member->tick();
      run();
    }
  }

  // Returns the reply of the member, or an empty one if there is none within 20 seconds.
  Reply request(const std::string& name, const Arguments& arguments) {
    Reply result;
    bool is_answered = false;
    const auto finish = [&](const std::string& reply) {
      (void)parse_reply(reply, result);
      is_answered = true;
    };
    std::string reply;
    if (member(name).execute(arguments, reply, finish)) finish(reply);
    run();
    for (int step = 0; !is_answered && step < 400; ++step) advance(std::chrono::milliseconds(50));
    return result;
  }

  // Passes on an encoded request in the next run().
  void send(const std::string& name, std::string request, Peers::Done done) {
    messages_.push_back([this, name, bytes = std::move(request), done = std::move(done)] {
      deliver(name, bytes, done);
    });
  }

  Member& member(const std::string& name) { return *nodes_.at(name)->member; }

  FakeClock& clock() { return clock_; }

  void shift_clock(const std::string& name, Duration shift) { shifts_[name] = shift; }

  // Is called with each request of one member to another, and with those of send().
  std::function<void(const Arguments&)> on_request = [](const Arguments&) {};

  // The bytes of all requests and replies between members.
  std::size_t traffic = 0;

  // Handles all requests and replies that are on their way.
  void run() {
    while (!messages_.empty()) {
      const auto message = std::move(messages_.front());
      messages_.pop_front();
      message();
    }
  }

 private:
  struct Node final : Peers, Clock {
    Node(MapCluster& owner, MemberRecord self, const Config& config)
        : cluster(owner),
          record(self),
          member(std::make_unique<Member>(config, std::move(self), *this, *this)) {}

    TimePoint now() const noexcept override { return cluster.clock_.now(); }

    std::int64_t coarse_ms() const noexcept override { return cluster.clock_.coarse_ms(); }

    WallTime wall() const noexcept override {
      return cluster.clock_.wall() + cluster.shifts_[record.name];
    }

    void sleep_for(Duration duration) override { cluster.clock_.sleep_for(duration); }

    void call(const std::string& address, std::string request, Duration /*timeout*/,
              Done done) override {
      cluster.traffic += request.size();
      cluster.send(address, std::move(request),
                   [&all = cluster, done = std::move(done)](Result<Reply> reply) {
                     std::string bytes;
                     if (reply) append_reply(bytes, *reply);
                     all.traffic += bytes.size();
                     done(std::move(reply));
                   });
    }

    void disconnect(const std::string& /*address*/) override {}

    MapCluster& cluster;
    MemberRecord record;
    std::unique_ptr<Member> member;
  };

  void deliver(const std::string& address, const std::string& bytes, const Peers::Done& done) {
    const auto to = nodes_.find(address);
    if (to == nodes_.end()) return done(fail(ErrorCode::unreachable));
    Arguments arguments;
    (void)parse_request(bytes, arguments);
    on_request(arguments);
    const auto finish = [this, done](const std::string& reply) {
      messages_.push_back([done, reply] {
        Reply parsed;
        (void)parse_reply(reply, parsed);
        done(std::move(parsed));
      });
    };
    std::string reply;
    if (to->second->member->execute(arguments, reply, finish)) finish(reply);
  }

  void announce() {
    for (auto& [name, node] : nodes_) {
      std::vector<MemberRecord> others;
      for (const auto& [other_name, other] : nodes_)
        if (other_name != name) others.push_back(other->record);
      node->member->set_members(std::move(others));
    }
  }

  Config config_;
  FakeClock clock_;
  std::map<std::string, Duration> shifts_;
  std::deque<std::function<void()>> messages_;
  std::map<std::string, std::unique_ptr<Node>> nodes_;
};

}  // namespace goakt::dmap::test
