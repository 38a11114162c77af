#include "goakt/cluster/gossip/prober.h"

#include <algorithm>
#include <utility>

namespace goakt::gossip {

void Prober::tick() {
  if (probe_) {
    tick_pending_ = true;
    return;
  }
  if (const auto* target = next_target()) start_probe(*target);
}

// Iterates over the table and shuffles it after each round, so that each member is probed within
// two rounds (SWIM's round-robin probe target selection).
Member* Prober::next_target() {
  auto& table = membership_.table();
  const auto& config = context_.config;
  for (std::size_t skipped = 0; skipped < table.size(); ++skipped) {
    if (next_ >= table.size()) {
      next_ = 0;
      table.reap_and_shuffle(
          [&](const Member& member) {
            return member.is_gone() && member.name != config.name &&
                   context_.now - member.changed > config.gossip_to_the_dead;
          },
          context_.random);
      continue;
    }
    auto& candidate = table.at(next_++);
    if (candidate.is_present() && candidate.name != config.name) return &candidate;
  }
  return nullptr;
}

Ping Prober::make_ping(std::uint32_t seq, const std::string& node) const {
  const auto& config = context_.config;
  Ping message;
  message.seq = seq;
  message.node = node;
  message.source_ip = config.advertise.ip;
  message.source_port = config.advertise.port;
  message.source_node = config.name;
  return message;
}

void Prober::start_probe(const Member& target) {
  const auto& config = context_.config;
  ++context_.counters.probes;
  probe_.emplace(Probe{});
  probe_->seq = context_.next_seq();
  probe_->target = target;
  probe_->deadline = context_.now + context_.health.scale(config.probe_interval);
  probe_->timer =
      context_.timers.at(context_.now + config.probe_timeout, [this] { send_indirect_pings(); });

  auto message = encode(make_ping(probe_->seq, target.name));
  if (target.state == State::alive) {
    probe_->packet = packets_.send(target.endpoint, std::move(message));
    return;
  }
  // Each ping of a suspected member carries the suspicion, so that the member can refute it (the
  // buddy system of Lifeguard).
  const Suspect suspicion{target.incarnation, target.name, config.name};
  probe_->packet = packets_.send_raw(
      target.endpoint, make_compounds({std::move(message), encode(suspicion)}).front(),
      target.versions.supports_crc());
}

void Prober::on_send_failed(PacketId packet) {
  if (!probe_ || probe_->packet != packet || probe_->indirect_sent) return;
  probe_->send_failed = true;
  context_.timers.cancel(probe_->timer);
  send_indirect_pings();
}

void Prober::send_indirect_pings() {
  const auto& config = context_.config;
  auto& probe = *probe_;
  probe.indirect_sent = true;
  probe.timer =
      context_.timers.at(std::max(probe.deadline, context_.now), [this] { on_probe_timeout(); });

  const auto helpers = membership_.table().choose(
      config.indirect_checks, context_.random, [&](const Member& member) {
        return member.state == State::alive && member.name != config.name &&
               member.name != probe.target.name;
      });
  IndirectPing request;
  request.seq = probe.seq;
  request.target_ip = probe.target.endpoint.ip;
  request.port = probe.target.endpoint.port;
  request.node = probe.target.name;
  request.source_ip = config.advertise.ip;
  request.source_port = config.advertise.port;
  request.source_node = config.name;
  for (const auto* helper : helpers) {
    request.nack = helper->versions.supports_nack();
    if (request.nack) ++probe.nacks_expected;
    packets_.send(helper->endpoint, encode(request));
  }

  if (!config.tcp_pings || !probe.target.versions.supports_tcp_ping()) return;
  streams_.ping(probe.target.endpoint, probe.target.name, probe.seq, probe.deadline,
                [this, seq = probe.seq](const std::string& error, StreamFault) {
                  if (error.empty() && probe_ && probe_->seq == seq) probe_->tcp_acked = true;
                });
}

void Prober::on_probe_timeout() {
  const auto probe = *probe_;
  if (probe.tcp_acked) {
    // The member is alive, although packets do not reach it.
    context_.health.apply(-1);
  } else {
    ++context_.counters.probes_failed;
    const auto missed = static_cast<int>(probe.nacks_expected) - static_cast<int>(probe.nacks);
    context_.health.apply(probe.nacks_expected > 0 ? std::max(missed, 0) : 1);
    membership_.suspect(Suspect{probe.target.incarnation, probe.target.name, context_.config.name});
  }
  end_probe();
}

void Prober::end_probe() {
  context_.timers.cancel(probe_->timer);
  probe_.reset();
  if (std::exchange(tick_pending_, false)) tick();
}

void Prober::on_ack(const Ack& message) {
  if (probe_ && probe_->seq == message.seq) {
    if (!probe_->send_failed) context_.health.apply(-1);
    return end_probe();
  }
  const auto found = relayed_pings_.find(message.seq);
  if (found == relayed_pings_.end()) return;
  const auto relayed = found->second;
  relayed_pings_.erase(found);
  context_.timers.cancel(relayed.timer);
  packets_.send(relayed.reply_to, encode(Ack{relayed.seq, {}}));
}

void Prober::on_nack(const Nack& message) {
  if (probe_ && probe_->seq == message.seq && probe_->nacks <= context_.config.indirect_checks)
    ++probe_->nacks;
}

Endpoint Prober::reply_address(const Blob& ip, std::uint16_t port, const Endpoint& from) const {
  if ((ip.bytes.size() == 4 || ip.bytes.size() == 16) && port != 0) return {ip.bytes, port};
  return from;
}

void Prober::on_ping(const Ping& message, const Endpoint& from) {
  if (!message.node.empty() && message.node != context_.config.name)
    return context_.counters.drop(DropReason::unwanted);
  const Ack ack{message.seq, {}};
  packets_.send(reply_address(message.source_ip, message.source_port, from), encode(ack));
}

void Prober::on_indirect_ping(const IndirectPing& message, const Endpoint& from) {
  const auto& config = context_.config;
  const auto& ip = message.target_ip.bytes;
  if (ip.size() != 4 && ip.size() != 16) return context_.counters.drop(DropReason::malformed);
  if (relayed_pings_.size() >= config.max_relayed_pings) {
    ++context_.counters.refused_relayed_pings;
    return;
  }
  const auto seq = context_.next_seq();
  RelayedPing relayed{message.seq, reply_address(message.source_ip, message.source_port, from), {}};
  relayed.timer =
      context_.timers.at(context_.now + config.probe_timeout, [this, seq, nack = message.nack] {
        const auto expired = relayed_pings_.extract(seq).mapped();
        if (nack) packets_.send(expired.reply_to, encode(Nack{expired.seq}));
      });
  relayed_pings_.insert_or_assign(seq, relayed);
  packets_.send({ip, message.port != 0 ? message.port : config.bind_port},
                encode(make_ping(seq, message.node)));
}

}  // namespace goakt::gossip
