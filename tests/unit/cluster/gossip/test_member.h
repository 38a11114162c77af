#pragma once

#include "goakt/base/mutex.h"
#include "goakt/cluster/gossip/io/memberlist_service.h"

#include <functional>
#include <memory>
#include <string>
#include <vector>

namespace goakt::gossip {

using EventKind = MemberEvent::Kind;

inline constexpr auto kTimeout = std::chrono::seconds(60);

// A member on loopback that records its events and the messages it receives. Thread-safe.
class TestMember {
 public:
  explicit TestMember(const std::string& name, Config config = quick(),
                      MemberlistServiceOptions options = {});
  ~TestMember();
  TestMember(const TestMember&) = delete;
  TestMember& operator=(const TestMember&) = delete;

  // A profile that detects failures quickly, with a suspicion timeout that is long enough for a
  // busy machine.
  static Config quick();

  MemberlistService& service() { return *service_; }

  const net::Endpoint& endpoint() const { return service_->local(); }

  // These wait for the result of the call.
  CallDone join(const TestMember& other) { return join(other.endpoint()); }

  CallDone join(const net::Endpoint& other);
  // These return the error, or an empty string.
  std::string leave();
  std::string update(const std::string& meta);
  std::string send(const std::string& member, const std::string& bytes);

  // Return true as soon as there was an event about the member `name`. An empty `meta` matches any
  // metadata.
  bool eventually(EventKind kind, const std::string& name, const std::string& meta = {},
                  Duration timeout = kTimeout);
  // Accepts a join or an update.
  bool eventually_knows(const std::string& name, const std::string& meta, Duration timeout);
  bool eventually_receives(const std::string& bytes);

  // Removes the recorded events.
  void forget_events();

  // Returns true if the member `name` is present.
  bool knows(const std::string& name) const;

 private:
  bool has_event(EventKind kind, const std::string& name, const std::string& meta) const
      GOAKT_REQUIRES(mutex_);
  bool wait_until(const std::function<bool()>& condition, Duration timeout);

  Mutex mutex_;
  CondVar changed_;
  std::vector<MemberEvent> events_ GOAKT_GUARDED_BY(mutex_);
  std::vector<std::string> received_ GOAKT_GUARDED_BY(mutex_);
  std::unique_ptr<MemberlistService> service_;
};

}  // namespace goakt::gossip
