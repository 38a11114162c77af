#pragma once

#include "goakt/base/async/executor.h"
#include "goakt/cluster/gossip/io/memberlist_service.h"
#include "goakt/cluster/members/link_monitor.h"

#include <functional>
#include <memory>
#include <set>
#include <string>
#include <vector>

namespace goakt::dmap {
class MapService;
}

namespace goakt::cluster {

// Runs this node's LinkMonitor, which detects broken network links between members, and carries the
// monitor's messages over the gossip protocol. The MemberlistService that is passed to the
// constructor must outlive this object.
class LinkService final : private LinkMonitor::Transport {
 public:
  // `control` runs the monitor and `on_status`. It must have stopped before stop(). `map` may
  // be null if the monitor checks no links.
  LinkService(gossip::MemberlistService& service, std::shared_ptr<dmap::MapService> map,
              Executor control, LinkMonitorOptions options,
              std::function<void(const LinkStatus&)> on_status);

  ~LinkService() override { stop(); }

  LinkMonitor& monitor() { return monitor_; }

  void stop() { monitor_.close(); }

 private:
  void probe(const LinkNode& node, std::uint16_t port, std::optional<std::int64_t> process,
             Duration timeout, LinkMonitor::Done done) override;
  void keep_alive(const std::vector<LinkNode>& nodes,
                  Callback<std::set<std::string>> done) override;
  void ask(const std::string& address, std::string bytes, Duration timeout,
           std::function<void(Result<LinkMonitor::Response>)> done) override;
  void join(const std::string& address, LinkMonitor::Done done) override;
  void announce(const std::string& address) override;

  void mute(bool is_muted) override { service_.mute(is_muted); }

  void on_status(const LinkStatus& status) override { on_status_(status); }

  gossip::MemberlistService& service_;
  const std::shared_ptr<dmap::MapService> map_;
  const std::function<void(const LinkStatus&)> on_status_;
  LinkMonitor monitor_;
};

// Exchanges the lists of members with the node at the address, without a check of the links.
void join_address(gossip::MemberlistService& service, const std::string& address,
                  LinkMonitor::Done done);

}  // namespace goakt::cluster
