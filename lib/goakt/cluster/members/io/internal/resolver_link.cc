#include "goakt/cluster/members/io/internal/resolver_link.h"

#include "goakt/cluster/members/node_meta.h"
#include "goakt/cluster/timing.h"
#include "goakt/dmap/member_record.h"
#include "goakt/gossip/io/addresses.h"
#include "goakt/gossip/stream_sessions.h"
#include "goakt/net/connect.h"

#include <pthread.h>
#include <utility>

namespace goakt::cluster {

ResolverLink::ResolverLink(std::shared_ptr<SplitBrainResolver> resolver, MemberProcess self)
    : resolver_(std::move(resolver)), id_(self.id) {
  SplitBrainResolver::Transport transport;
  transport.send_packet = [this](const std::string& address, std::string bytes) {
    with_service(address, [&](auto& service, const auto& to) {
      service.send_best_effort_to(to, std::move(bytes));
    });
  };
  transport.send_reliably = [this](const MemberProcess& member, std::string bytes,
                                   std::function<void()> on_refused) {
    with_service(member.address, [&](auto& service, const auto& to) {
      service.send_to(to, std::move(bytes), [this, member, on_refused](const auto& done) {
        if (done.error == gossip::kConnectionRefused) confirm_refusal(member, on_refused);
      });
    });
  };
  transport.join = [this](const std::string& address) {
    with_service(address, [](auto& service, const auto& to) { service.join({to}); });
  };
  resolver_->open(std::move(self), std::move(transport));
}

void ResolverLink::confirm_refusal(const MemberProcess& member, std::function<void()> on_refused) {
  // The id of a member is the address of its map.
  with_service(member.id, [&](auto& service, const auto& to) {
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

void ResolverLink::start(gossip::MemberlistService& service) {
  {
    MutexLock lock(mutex_);
    service_ = &service;
  }
  timer_ = std::thread([this] {
    ::pthread_setname_np(::pthread_self(), "goakt-resolver");
    while (wait()) resolver_->tick();
  });
}

bool ResolverLink::wait() {
  MutexLock lock(mutex_);
  if (service_ != nullptr)
    stopped_.wait_until(lock, SystemClock::instance().now() + resolver_->tick_interval());
  return service_ != nullptr;
}

void ResolverLink::stop() {
  resolver_->close();
  {
    MutexLock lock(mutex_);
    service_ = nullptr;
  }
  stopped_.notify_all();
  if (timer_.joinable()) timer_.join();
}

void ResolverLink::on_event(const gossip::MemberEvent& event) {
  const gossip::MemberInfo& member = event.member;
  const auto record = dmap::MemberRecord::decode(member.meta.bytes);
  const auto address = gossip::to_net(member.endpoint);
  if (member.name == id_ || !record || !address) return;
  const auto node = NodeMeta::parse(record->meta);
  const Presence presence = member.is_present()                   ? Presence::present
                            : member.state == gossip::State::left ? Presence::left
                                                                  : Presence::failed;
  resolver_->on_member({record->birthdate, member.name, address->to_string()}, presence,
                       node && node->goaktd);
}

}  // namespace goakt::cluster
