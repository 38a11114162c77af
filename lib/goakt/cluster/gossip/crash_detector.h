#pragma once

#include "goakt/base/export.h"
#include "goakt/cluster/gossip/context.h"
#include "goakt/cluster/gossip/membership.h"
#include "goakt/cluster/gossip/packet_sender.h"
#include "goakt/cluster/gossip/stream_sessions.h"

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace goakt::gossip {

// Quickly declares a member dead when its process has ended, without waiting for gossip's suspicion
// timeout. HashiCorp's memberlist has no counterpart.
//
// The evidence is a refused connection: a host refuses connections to a port on which no process
// listens, whereas a paused process, a lost host or a lost network causes no refusal. When this
// node's connection to a member is refused, the node asks other members to connect as well. Any of
// them whose connection is also refused declares the member dead. A crash is thus confirmed by two
// observers, unless there is no other member to ask; in that case one observation is enough.
class GOAKT_INTERNAL_API CrashDetector {
 public:
  CrashDetector(Context& context, Membership& membership, PacketSender& packets,
                StreamSessions& streams)
      : context_(context), membership_(membership), packets_(packets), streams_(streams) {}

  // A connection to the member has ended, or could not be opened.
  void on_connection_lost(std::string_view member);
  // Another member was refused.
  void on_report(const Suspect& message);

  // Returns which of `members` the member `self` should have connections to, so that each one is
  // observed by a few others: those that follow it in the order of the names.
  static std::vector<std::string> observed_by(std::string_view self,
                                              std::vector<std::string> members);

 private:
  // Connects to the member, and declares it dead if it refuses and another one has reported that.
  // `reported` is the incarnation in that report.
  void check(std::string_view name, std::optional<std::uint32_t> reported);
  void on_refused(const std::string& name, std::uint32_t incarnation, bool is_reported);

  Context& context_;
  Membership& membership_;
  PacketSender& packets_;
  StreamSessions& streams_;
};

}  // namespace goakt::gossip
