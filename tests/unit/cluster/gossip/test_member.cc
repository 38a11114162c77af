#include "tests/unit/cluster/gossip/test_member.h"

#include <doctest/doctest.h>

#include <algorithm>
#include <future>
#include <utility>

namespace goakt::gossip {

using namespace std::chrono_literals;

namespace {

CallDone wait_for_result(const std::function<void(MemberlistService::Done)>& call) {
  auto promise = std::make_shared<std::promise<CallDone>>();
  auto future = promise->get_future();
  call([promise](const CallDone& done) { promise->set_value(done); });
  REQUIRE(future.wait_for(kTimeout) == std::future_status::ready);
  return future.get();
}

}  // namespace

TestMember::TestMember(const std::string& name, Config config, MemberlistServiceOptions options) {
  config.name = name;
  options.on_change = [this](const auto&, const std::vector<MemberEvent>& events) {
    MutexLock lock(mutex_);
    events_.insert(events_.end(), events.begin(), events.end());
    changed_.notify_all();
  };
  options.on_data = [this](const std::string& bytes) {
    MutexLock lock(mutex_);
    received_.push_back(bytes);
    changed_.notify_all();
  };
  auto started = MemberlistService::start(std::move(config), std::move(options));
  if (!started) must_failed(started.error(), __FILE__, __LINE__);
  service_ = *std::move(started);
}

TestMember::~TestMember() {
  service_->stop();
}

Config TestMember::quick() {
  auto config = Config::local();
  config.probe_interval = 200ms;
  config.probe_timeout = 100ms;
  config.gossip_interval = 20ms;
  config.push_pull_interval = 1s;
  config.tcp_timeout = 20s;
  return config;
}

CallDone TestMember::join(const net::Endpoint& other) {
  return wait_for_result([&](auto done) { service_->join({other}, std::move(done)); });
}

std::string TestMember::leave() {
  return wait_for_result([&](auto done) { service_->leave(kTimeout, std::move(done)); }).error;
}

std::string TestMember::update(const std::string& meta) {
  return wait_for_result([&](auto done) { service_->update(meta, kTimeout, std::move(done)); })
      .error;
}

std::string TestMember::send(const std::string& member, const std::string& bytes) {
  return wait_for_result([&](auto done) { service_->send(member, bytes, std::move(done)); }).error;
}

bool TestMember::has_event(EventKind kind, const std::string& name, const std::string& meta) const {
  return std::any_of(events_.begin(), events_.end(), [&](const MemberEvent& event) {
    return event.kind == kind && event.member.name == name &&
           (meta.empty() || event.member.meta.bytes == meta);
  });
}

bool TestMember::wait_until(const std::function<bool()>& condition, Duration timeout) {
  MutexLock lock(mutex_);
  return changed_.wait_for(lock, timeout, condition);
}

bool TestMember::eventually(EventKind kind, const std::string& name, const std::string& meta,
                            Duration timeout) {
  return wait_until([&]() GOAKT_REQUIRES(mutex_) { return has_event(kind, name, meta); }, timeout);
}

bool TestMember::eventually_knows(const std::string& name, const std::string& meta,
                                  Duration timeout) {
  return wait_until(
      [&]() GOAKT_REQUIRES(mutex_) {
        return has_event(EventKind::join, name, meta) || has_event(EventKind::update, name, meta);
      },
      timeout);
}

bool TestMember::eventually_receives(const std::string& bytes) {
  return wait_until(
      [&]() GOAKT_REQUIRES(mutex_) {
        return std::find(received_.begin(), received_.end(), bytes) != received_.end();
      },
      kTimeout);
}

void TestMember::forget_events() {
  MutexLock lock(mutex_);
  events_.clear();
}

bool TestMember::knows(const std::string& name) const {
  const auto members = service_->members();
  return std::any_of(members.begin(), members.end(),
                     [&](const MemberInfo& member) { return member.name == name; });
}

}  // namespace goakt::gossip
