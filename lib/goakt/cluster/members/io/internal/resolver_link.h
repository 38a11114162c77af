#pragma once

#include "goakt/base/mutex.h"
#include "goakt/cluster/members/split_brain_resolver.h"
#include "goakt/gossip/io/memberlist_service.h"
#include "goakt/gossip/outputs.h"

#include <functional>
#include <memory>
#include <string>
#include <thread>

namespace goakt::cluster {

// Runs a split-brain resolver on gossip. Its timer is a thread of its own, which busy actors cannot
// delay. Thread-safe, except for start() and stop().
class ResolverLink {
 public:
  ResolverLink(std::shared_ptr<SplitBrainResolver> resolver, MemberProcess self, bool has_tls);

  ~ResolverLink() { stop(); }

  ResolverLink(const ResolverLink&) = delete;
  ResolverLink& operator=(const ResolverLink&) = delete;

  // Heartbeats are dropped until then. `service` must exist until stop().
  void start(gossip::MemberlistService& service);
  // Closes the resolver.
  void stop();

  void on_event(const gossip::MemberEvent& event);

 private:
  using Send = std::function<void(gossip::MemberlistService&, const net::Endpoint&)>;

  void with_service(const std::string& address, const Send& send);
  void probe(const std::string& address, std::function<void()> on_refused);
  // Waits for the next tick. Returns false after stop().
  bool wait();

  const std::shared_ptr<SplitBrainResolver> resolver_;
  const std::string id_;
  Mutex mutex_;
  CondVar stopped_;
  gossip::MemberlistService* service_ GOAKT_GUARDED_BY(mutex_) = nullptr;
  std::thread timer_;
};

}  // namespace goakt::cluster
