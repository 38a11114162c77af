#pragma once

#include "goakt/cluster/dmap/internal/balancer.h"
#include "goakt/cluster/dmap/internal/collector.h"
#include "goakt/cluster/dmap/internal/coordinator.h"
#include "goakt/cluster/dmap/internal/core.h"
#include "goakt/cluster/dmap/resp.h"
#include "goakt/cluster/dmap/subscriptions.h"

#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>

namespace goakt::dmap::internal {

// Executes those commands of the distributed map that do not concern a single key. They transfer
// copies of partitions, update the routing table, publish messages, or return information about the
// cluster.
class MemberCommands {
 public:
  MemberCommands(Core& core, Collector& collector, Coordinator& coordinator,
                 Subscriptions& subscriptions)
      : core_(core),
        collector_(collector),
        coordinator_(coordinator),
        subscriptions_(subscriptions) {}

  // Executes the command if it needs no other member, and appends the reply. Otherwise returns
  // false, and execute() must follow.
  bool try_execute(const Arguments& arguments, std::string& reply);
  // `arguments` must exist until the end.
  Task<std::string> execute(const Arguments& arguments);

 private:
  // Commands that are executed at once append their reply, or return an error with its text.
  Status identify(const Arguments& arguments, std::string& reply);
  Status ping(const Arguments& arguments, std::string& reply);
  Status members(const Arguments& arguments, std::string& reply);
  Status routing_table(const Arguments& arguments, std::string& reply);
  Status publish_here(const Arguments& arguments, std::string& reply);
  Status pubsub(const Arguments& arguments, std::string& reply);
  Status scan(const Arguments& arguments, std::string& reply);
  Status get_entry(const Arguments& arguments, std::string& reply);
  Status put_entry(const Arguments& arguments, std::string& reply);
  Status length(const Arguments& arguments, std::string& reply);
  Status fetch_table(const Arguments& arguments, std::string& reply);
  Status acknowledge(const Arguments& arguments, std::string& reply);
  Status move_fragment(const Arguments& arguments, std::string& reply);
  Status stats(const Arguments& arguments, std::string& reply);
  Status maps(const Arguments& arguments, std::string& reply);
  Status compare(const Arguments& arguments, std::string& reply);
  Status fetch(const Arguments& arguments, std::string& reply);
  Status report(const Arguments& arguments, std::string& reply);
  Status leave(const Arguments& arguments, std::string& reply);

  Task<Result<std::string>> delete_entry(const Arguments& arguments);
  Task<Result<std::string>> publish(const Arguments& arguments);
  Task<Result<std::string>> destroy(const Arguments& arguments);
  Task<Result<std::string>> epoch();
  Task<Result<std::string>> checksum(const Arguments& arguments);
  Task<Result<std::string>> list(const Arguments& arguments);
  // These return nothing if another member owns the partition now.
  Task<Result<std::string>> list_as_owner(std::size_t partition, const Arguments& arguments);
  Task<Result<std::string>> list_of_owner(std::size_t partition, const Arguments& arguments);
  // For an owner that is written in Go.
  Task<Result<std::string>> list_of_go_member(std::string address, std::size_t partition,
                                              const Arguments& arguments);

  Result<std::size_t> parse_partition(std::string_view text) const;
  // Returns the error for entries of a partition of which this member should have no copy.
  tl::unexpected<Error> not_holder(std::size_t partition, CopyKind kind) const;

  struct Command;
  static const Command kCommands[];

  Core& core_;
  Collector& collector_;
  Coordinator& coordinator_;
  Subscriptions& subscriptions_;
};

}  // namespace goakt::dmap::internal
