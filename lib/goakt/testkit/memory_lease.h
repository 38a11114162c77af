#pragma once

#include "goakt/base/clock.h"
#include "goakt/base/result.h"
#include "goakt/durable/storage/lease/lease_connection.h"
#include "goakt/durable/storage/lease/lease_pass.h"

#include <algorithm>
#include <cstdint>
#include <map>
#include <optional>

namespace goakt::storage {

// An in-memory fake of the store lease that PostgreSQL keeps, for tests and simulations. A
// simulation copies this object to model a backup or a lagging replica of the database. Each
// parameter `now` is the time of the database server. Not thread-safe.
class MemoryLease {
 public:
  // See LeaseConnection::exchange.
  Result<LeaseView> exchange(const LeaseRequest& request, TimePoint now) {
    const bool is_sample = request.sample && holds(*request.sample);
    if (request.change && holds(*request.change)) record_ = request.change->record;
    Row& own = rows_[request.node.process];
    own.node = request.node;
    own.seen = now;
    if (request.renews) {
      ++own.renewals;
      own.renewed = now;
    }
    if (is_sample) return read(*request.sample, now);
    std::erase_if(rows_, [&](const auto& row) {
      const bool leaves = request.leaves && row.first == request.node.process;
      return !record_.find(row.first) && (leaves || now - row.second.seen > request.retention);
    });
    LeaseView view{.record = record_, .server = server_};
    for (const auto& [process, row] : rows_)
      view.rows.push_back({row.node, row.renewals, now - row.seen});
    return view;
  }

  // Fails unless the store admits a request of an actor system. One without a cluster has no pass.
  Status guard(const std::optional<LeasePass>& pass, TimePoint now) const {
    if (!pass) {
      if (is_served(now)) return fail(ErrorCode::state_unavailable, "a cluster serves the store");
    } else if (pass->ticket != 0 && pass->epoch > record_.epoch.number) {
      return fail(ErrorCode::state_unavailable, "the store has been rewound");
    } else if (std::ranges::count(record_.members, pass->ticket, &LeaseMember::ticket) == 0) {
      return fail(ErrorCode::state_unavailable, "this node does not hold the store lease");
    }
    return {};
  }

  bool is_served(TimePoint now) const {
    return std::ranges::any_of(
        record_.members, [&](const LeaseMember& member) { return is_fresh(member.process, now); });
  }

  const LeaseRecord& record() const { return record_; }

  std::uint64_t server() const { return server_; }

  // -- Faults

  // A restart, or a failover that loses nothing.
  void fail_over() { ++server_; }

  void set_server(std::uint64_t server) { server_ = server; }

  // A restore, or a failover that loses all that was committed after the copy was made.
  void restore(const MemoryLease& copy) {
    record_ = copy.record_;
    rows_ = copy.rows_;
    fail_over();
  }

 private:
  struct Row {
    LeaseNode node;
    std::int64_t renewals = 0;
    TimePoint seen{};
    std::optional<TimePoint> renewed;
  };

  bool holds(const LeaseChange& change) const {
    for (const LeaseChange::Counter& counter : change.unrenewed) {
      const auto row = rows_.find(counter.process);
      if (counter.renewals != (row == rows_.end() ? 0 : row->second.renewals)) return false;
    }
    return change.expected == record_.epoch && (change.server == 0 || change.server == server_);
  }

  bool holds(const LeaseSample& sample) const {
    return sample.epoch == record_.epoch && sample.server == server_ &&
           sample.nodes == rows_.size();
  }

  LeaseView read(const LeaseSample& sample, TimePoint now) const {
    LeaseView view{.server = server_, .is_sample = true};
    for (const auto& [process, row] : rows_)
      if (std::ranges::count(sample.processes, process) != 0)
        view.rows.push_back({{process}, row.renewals, now - row.seen});
    return view;
  }

  bool is_fresh(std::uint64_t process, TimePoint now) const {
    const auto row = rows_.find(process);
    return row != rows_.end() && row->second.renewed &&
           now - *row->second.renewed < record_.duration;
  }

  LeaseRecord record_;
  std::map<std::uint64_t, Row> rows_;
  std::uint64_t server_ = 1;
};

}  // namespace goakt::storage
