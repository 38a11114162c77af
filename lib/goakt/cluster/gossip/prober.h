#pragma once

#include "goakt/cluster/gossip/packet_sender.h"
#include "goakt/cluster/gossip/stream_sessions.h"

#include <cstdint>
#include <optional>
#include <string>
#include <unordered_map>

namespace goakt::gossip {

// SWIM's failure detector. The Prober pings one member at a time. If that member does not respond,
// the Prober sends indirect pings through other members, and a ping over TCP. If these fail as
// well, the member becomes suspect. The Prober also responds to pings, and relays the indirect
// pings of other members.
class Prober {
 public:
  Prober(Context& context, Membership& membership, PacketSender& packets, StreamSessions& streams)
      : context_(context), membership_(membership), packets_(packets), streams_(streams) {}

  // Probes the next member. If a probe is still running, the next one starts as soon as it ends.
  void tick();

  void on_ping(const Ping& message, const Endpoint& from);
  void on_indirect_ping(const IndirectPing& message, const Endpoint& from);
  void on_ack(const Ack& message);
  void on_nack(const Nack& message);
  // The operating system has rejected a packet.
  void on_send_failed(PacketId packet);

  // Returns the probed member as it was when the probe started, or null if no probe is running.
  const MemberInfo* target() const noexcept { return probe_ ? &probe_->target : nullptr; }

  std::size_t relayed_pings() const noexcept { return relayed_pings_.size(); }

 private:
  struct Probe {
    std::uint32_t seq = 0;
    // A copy from the start of the probe. If the member refutes in the meantime, the suspicion has
    // an outdated incarnation and is ignored.
    MemberInfo target;
    TimePoint deadline{};
    PacketId packet = 0;
    bool indirect_sent = false;
    bool send_failed = false;
    bool tcp_acked = false;
    unsigned nacks_expected = 0;
    unsigned nacks = 0;
    TimerId timer;
  };

  // A gossip ping that this member has sent on behalf of another member. It records where the
  // response must be forwarded.
  struct RelayedPing {
    std::uint32_t seq = 0;
    Endpoint reply_to;
    TimerId timer;
  };

  Member* next_target();
  void start_probe(const Member& target);
  void send_indirect_pings();
  void on_probe_timeout();
  void end_probe();
  Ping make_ping(std::uint32_t seq, const std::string& node) const;
  Endpoint reply_address(const Blob& ip, std::uint16_t port, const Endpoint& from) const;

  Context& context_;
  Membership& membership_;
  PacketSender& packets_;
  StreamSessions& streams_;
  // Index of the next member to probe.
  std::size_t next_ = 0;
  std::optional<Probe> probe_;
  // A tick came while a probe was running.
  bool tick_pending_ = false;
  // By the sequence number of the ping that was sent.
  std::unordered_map<std::uint32_t, RelayedPing> relayed_pings_;
};

}  // namespace goakt::gossip
