#pragma once

#include "goakt/cluster/dmap/member_record.h"
#include "goakt/cluster/gossip/io/gossip_stats.h"
#include "goakt/cluster/gossip/outputs.h"
#include "goakt/cluster/members/io/authority.h"
#include "goakt/cluster/members/io/membership.h"

#include <map>
#include <optional>
#include <string>
#include <vector>

namespace goakt::cluster {

class ResolverLink;

// Returns the text of an address by which JoinPolicy recognises it. An IPv4-mapped address equals
// the IPv4 address that members advertise.
std::string address_text(const gossip::Endpoint& address);

// A member as the gossip protocol reports it, with its metadata decoded.
struct GossipEntry {
  explicit GossipEntry(const gossip::MemberInfo& info);

  // Where its gossip listens; see address_text().
  std::string address;
  // Empty if the metadata is invalid.
  std::optional<dmap::MemberRecord> record;
  Member member;
};

// Converts the member information of the gossip protocol into the member lists that the split-brain
// resolver, the distributed map and the Authority need, and into membership events. Only the gossip
// thread may use it.
class GossipMembers {
 public:
  struct Change {
    gossip::MemberEvent::Kind kind;
    GossipEntry entry;
  };

  // `options` must outlive it.
  explicit GossipMembers(const MembershipOptions& options) : options_(options) {}

  // Takes the result of one input of gossip, and publishes one view. `resolver` may be null.
  std::vector<Change> update(const std::vector<gossip::MemberStatus>& table,
                             const std::vector<gossip::MemberEvent>& events,
                             ResolverLink* resolver);
  // Tells the log and the listeners of the changes, and of a new leader if `reports_leader` is set.
  void report(const std::vector<Change>& changes, bool reports_leader);

 private:
  Change apply(const gossip::MemberEvent& event);
  void check_store(const Member& member) const;
  // Takes what changes without an event.
  void apply(const std::vector<gossip::MemberStatus>& table);
  void report_member(const Member& member) const;
  void publish(const MembershipEvent& event) const;

  const MembershipOptions& options_;
  CurrentView& view_ = *options_.authority->view();
  std::map<MemberId, GossipEntry> entries_;
  MemberId leader_;
};

}  // namespace goakt::cluster
