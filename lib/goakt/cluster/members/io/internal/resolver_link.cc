#include "goakt/cluster/members/io/internal/resolver_link.h"

#include "goakt/cluster/gossip/stream_sessions.h"
#include "goakt/cluster/timing.h"
#include "goakt/net/connect.h"

#include <functional>
#include <utility>

namespace goakt::cluster {

ResolverLink::ResolverLink(std::shared_ptr<SplitBrainResolver> resolver, MemberProcess self,
                           bool has_tls)
    : resolver_(std::move(resolver)) {
  SplitBrainResolver::Transport transport;
  transport.send_packet = [this](const std::string& address, std::string bytes) {
    with_service(address, [&](auto& service, const auto& to) {
      service.send_best_effort_to(to, std::move(bytes));
    });
  };
  transport.send_reliably = [this, has_tls](const MemberProcess& member, std::string bytes,
                                            std::function<void()> on_refused) {
    // A firewall may reject a single port, so the port of the map must refuse as well. Its address
    // is the id of the member.
    const auto confirm = [this, id = member.id, on_refused] { probe(id, on_refused); };
    // With TLS, packets use a connection that is kept. A new one would cost a handshake.
    if (has_tls) probe(member.address, confirm);
    with_service(member.address, [&](auto& service, const auto& to) {
      if (has_tls) return service.send_best_effort_to(to, std::move(bytes));
      service.send_to(to, std::move(bytes), [confirm](const gossip::CallDone& done) {
        if (done.error == gossip::kConnectionRefused) confirm();
      });
    });
  };
  transport.join = [this](const std::string& address) {
    with_service(address, [](auto& service, const auto& to) { service.join({to}); });
  };
  transport.connect = [this](const std::string& address, std::function<void()> on_connected) {
    with_service(address, [&](auto& service, const auto& to) {
      service.try_connect(to, kProbeTimeout, [on_connected](const Status& reached) {
        if (reached) on_connected();
      });
    });
  };
  transport.declare_dead = [this](const MemberProcess& member) {
    with_service(member.address,
                 [&](auto& service, const auto&) { service.declare_dead(member.id); });
  };
  resolver_->open(std::move(self), std::move(transport));
}

void ResolverLink::probe(const std::string& address, std::function<void()> on_refused) {
  with_service(address, [&](auto& service, const auto& to) {
    service.try_connect(to, kProbeTimeout, [on_refused](const Status& reached) {
      if (!reached && net::is_refused(reached.error())) on_refused();
    });
  });
}

void ResolverLink::with_service(const std::string& address, const Send& send) {
  const auto to = net::Endpoint::parse(address);
  MutexLock lock(mutex_);
  if (to && service_ != nullptr) send(*service_, *to);
}

void ResolverLink::start(gossip::MemberlistService& service, Executor control) {
  MutexLock lock(mutex_);
  service_ = &service;
  lock.unlock();
  resolver_->on_tick_needed([control, weak = std::weak_ptr(resolver_)](Duration delay) {
    control(delay, [weak] {
      if (const auto resolver = weak.lock()) resolver->tick();
    });
  });
}

void ResolverLink::stop() {
  resolver_->close();
  MutexLock lock(mutex_);
  service_ = nullptr;
}

void ResolverLink::on_member(const Member& member, const std::string& address) {
  const Presence presence = is_live(member.gossip.liveness) ? Presence::present
                            : member.has_failed()           ? Presence::failed
                                                            : Presence::left;
  resolver_->on_member({member.birthdate.time_since_epoch().count(), member.id.text(), address},
                       presence, member.abilities.checks_links);
}

}  // namespace goakt::cluster
