#include "goakt/cluster/dmap/internal/coordinator.h"

#include "goakt/cluster/dmap/hash.h"
#include "goakt/cluster/dmap/internal/replies.h"

#include <algorithm>
#include <chrono>
#include <utility>

namespace goakt::dmap::internal {

namespace {

// An open epoch gets this long without a periodic table, because even an unchanged table makes the
// members begin their handover again.
constexpr Duration kEpochLimit = std::chrono::seconds(15);
// Before a member is asked again.
constexpr Duration kPause = std::chrono::milliseconds(100);

}  // namespace

LeftOverReport leftovers(const Core& core) {
  LeftOverReport report;
  for (std::size_t i = 0; i < core.partitions.size(); ++i) {
    const bool owns = core.is_ready() && core.owns(i);
    const bool has_backup = count_entries(core.partitions[i].backup) > 0;
    // The backup of an owner becomes its primary copy.
    if (count_entries(core.partitions[i].primary) > 0 || (owns && has_backup))
      report.primaries.push_back(i);
    if (has_backup && !owns) report.backups.push_back(i);
  }
  return report;
}

LeftOverReport holdings(const Core& core) {
  LeftOverReport report;
  for (std::size_t i = 0; i < core.partitions.size(); ++i) {
    const bool owns = core.is_ready() && core.owns(i);
    const bool is_backup = core.is_ready() && core.is_backup(core.route(i), core.self);
    if (owns || count_entries(core.partitions[i].primary) > 0) report.primaries.push_back(i);
    if (!owns && (is_backup || count_entries(core.partitions[i].backup) > 0))
      report.backups.push_back(i);
  }
  return report;
}

void Coordinator::request(TableReason reason, std::string node) {
  request({reason, std::move(node), true});
}

bool Coordinator::release(std::uint64_t member) {
  // Each unknown id that a peer sends would otherwise queue another update of the table.
  if (core_.find(member) != nullptr && leaving_.insert(member).second) request({});
  return std::any_of(core_.members.begin(), core_.members.end(),
                     [this](const MemberRecord& one) { return !leaving_.contains(one.id); });
}

EventSource Coordinator::event_source() const {
  EventSource source{core_.self.name, core_.now()};
  if (core_.config.goakt_version == GoaktVersion::v4_6) source.generation = generation_;
  return source;
}

void Coordinator::request(Cause cause) {
  causes_.push_back(std::move(cause));
  if (!is_running_) core_.scope->start(run());
}

void Coordinator::tick() {
  if (core_.clock.now() >= next_tick()) request({});
}

TimePoint Coordinator::next_tick() const {
  if (is_running_ || !core_.is_coordinator()) return TimePoint::max();
  if (!epoch_.is_open) return std::min(next_push_, last_push_ + core_.config.push_interval);
  const TimePoint due =
      std::min(next_push_, last_push_ + std::max(core_.config.push_interval, kEpochLimit));
  return has_go_members_ ? std::max<TimePoint>(due, epoch_.since + kEpochLimit) : due;
}

void Coordinator::resign() {
  epoch_ = {};
  payload_.clear();
}

Task<> Coordinator::run() {
  is_running_ = true;
  while (!causes_.empty()) {
    Cause cause = std::move(causes_.front());
    causes_.pop_front();
    if (!core_.is_coordinator() || !core_.has_quorum()) continue;
    next_push_ = TimePoint::max();
    co_await distribute(std::move(cause));
    last_push_ = core_.clock.now();
  }
  is_running_ = false;
}

std::vector<MemberRecord> Coordinator::possible_members() const {
  std::vector<MemberRecord> members = core_.members;
  const auto is_missing = [&](const MemberRecord& member) {
    return std::none_of(members.begin(), members.end(),
                        [&](const MemberRecord& one) { return one.id == member.id; });
  };
  for (const Route& route : core_.table->routes)
    for (const auto* holders : {&route.owners, &route.backups})
      for (const MemberRecord& member : *holders)
        if (core_.is_alive(member) && is_missing(member)) members.push_back(member);
  return members;
}

Task<> Coordinator::ask_members() {
  reports_.clear();
  has_go_members_ = false;
  // Some members may still have another coordinator, and are asked again.
  const TimePoint limit = core_.clock.now() + kPromptTimeout;
  while (core_.is_coordinator() && core_.clock.now() < limit) {
    // A slow member must not hold up the table that replaces a failed one.
    const Duration timeout = std::min(core_.config.call_timeout, limit - core_.clock.now());
    std::vector<Pending<bool>> calls;
    for (const MemberRecord& member : possible_members())
      if (!reports_.contains(member.id))
        calls.push_back(core_.scope->spawn(ask_member(member, timeout)));
    if (calls.empty()) co_return;
    bool have_answered = true;
    for (auto& call : calls) have_answered = co_await call && have_answered;
    if (!have_answered) co_await core_.scope->sleep(kPause);
  }
}

Task<bool> Coordinator::ask_member(MemberRecord member, Duration timeout) {
  if (core_.is_self(member)) {
    if (core_.is_leaving) leaving_.insert(member.id);
    reports_[member.id] = holdings(core_);
    co_return true;
  }
  std::string request = encode_request({"goaktd.report", std::to_string(core_.self.id)});
  const auto reply = co_await core_.call(member.name, std::move(request), timeout);
  if (!reply) co_return false;
  if (reply->items.size() == 2) {
    auto report = LeftOverReport::decode(reply->items[0].text);
    if (!report) co_return false;
    if (reply->items[1].integer == 1) leaving_.insert(member.id);
    reports_[member.id] = std::move(*report);
    co_return true;
  }
  if (!is_unknown_command(*reply)) co_return false;
  has_go_members_ = true;
  // Members written in Go are asked for what they have left (compute).
  reports_[member.id] = {};
  co_return true;
}

Task<RoutingTable> Coordinator::compute() {
  RoutingTable previous = *core_.table;
  previous.routes.resize(core_.config.partitions);
  LeftOverReport everything;
  for (std::size_t i = 0; i < core_.config.partitions; ++i) everything.primaries.push_back(i);
  std::vector<MemberRecord> members;
  for (MemberRecord& member : possible_members()) {
    const auto report = reports_.find(member.id);
    const bool has_answered = report != reports_.end();
    if (!has_answered && core_.find(member.id) == nullptr) continue;
    // Without an earlier table, a member that has not answered could be the owner of any partition.
    if (has_answered)
      dmap::add_leftovers(previous, member, report->second);
    else if (!core_.is_ready())
      dmap::add_leftovers(previous, member, everything);
    members.push_back(std::move(member));
  }
  TablePlan plan = plan_table(previous, members, core_.config.partitions, core_.config.replicas,
                              leaving_, core_.config.zone_of);

  // Owners and backups have got all entries of those former ones when an epoch has ended. Others
  // have only reported now what they have: they have got a table of another coordinator in between.
  const bool is_settled =
      core_.is_ready() && !epoch_.is_open && epoch_.signature == core_.signature;
  std::vector<std::pair<const FormerHolder*, Pending<Result<Reply>>>> lengths;
  for (const FormerHolder& holder : plan.former_holders) {
    if (!is_settled || !is_former(holder)) continue;
    if (has_go_members_ && !core_.is_self(holder.member))
      lengths.emplace_back(&holder,
                           core_.ask_length(holder.member.name, holder.partition, holder.kind));
    else
      remove_holder(plan.table, holder);
  }
  for (auto& [holder, call] : lengths) {
    const auto length = co_await call;
    if (length && length->kind == Reply::Kind::integer && length->integer == 0)
      remove_holder(plan.table, *holder);
  }
  co_return std::move(plan.table);
}

bool Coordinator::is_former(const FormerHolder& holder) const {
  const bool is_primary = holder.kind == CopyKind::primary;
  const Route& route = core_.route(holder.partition);
  const auto& holders = is_primary ? route.owners : route.backups;
  const std::size_t wanted = std::min(is_primary ? 1 : copies_ - 1, holders.size());
  return std::any_of(holders.begin(), holders.end() - static_cast<std::ptrdiff_t>(wanted),
                     [&](const MemberRecord& member) { return member.id == holder.member.id; });
}

Task<> Coordinator::distribute(Cause cause) {
  co_await ask_members();
  if (!core_.is_coordinator()) co_return;
  // Only GoAkt's nodes need an epoch for each change.
  if (!has_go_members_) causes_.clear();
  std::erase_if(leaving_, [this](std::uint64_t id) { return core_.find(id) == nullptr; });
  std::vector<MemberRecord> members = core_.members;
  RoutingTable table = co_await compute();
  if (!core_.is_coordinator()) co_return;
  const std::size_t staying =
      core_.members.size() - std::min(leaving_.size(), core_.members.size());
  copies_ = std::min(core_.config.replicas, staying > 0 ? staying : core_.members.size());

  // The same table keeps its signature when it is only sent again, so that no epoch begins.
  const bool has_backups = core_.config.replicas > 1;
  std::string payload = table.encode(first_partition_, !has_backups);
  if (cause.is_new && xxh64(payload) == core_.signature) {
    first_partition_ = (first_partition_ + 1) % core_.config.partitions;
    payload = table.encode(first_partition_, !has_backups);
  }
  const std::uint64_t signature = xxh64(payload);
  if (signature != epoch_.signature) begin_epoch(signature, std::move(cause), std::move(members));
  payload_ = payload;
  install_(std::move(table), signature);
  add_leftovers(core_.self, leftovers(core_));

  const std::string id = std::to_string(core_.self.id);
  const std::string sequence = std::to_string(generation_);
  Arguments arguments{"internal.node.updaterouting", payload, id};
  if (core_.config.goakt_version == GoaktVersion::v4_6) arguments.emplace_back(sequence);
  const auto request = std::make_shared<std::string>();
  append_request(*request, arguments);
  ++pushes_;
  for (const MemberRecord& member : possible_members())
    if (!core_.is_self(member)) core_.scope->start(inform(member, request, pushes_));
}

Task<> Coordinator::inform(MemberRecord member, std::shared_ptr<const std::string> request,
                           std::uint64_t push) {
  const std::uint64_t generation = generation_;
  while (push == pushes_ && core_.is_coordinator() && core_.is_alive(member)) {
    const auto reply = co_await core_.call(member.name, *request, core_.config.move_timeout);
    // The table may have arrived after that of a later epoch and replaced it.
    if (generation != generation_)
      next_push_ = std::min(next_push_, core_.clock.now() + core_.config.balance_interval);
    if (reply && reply->kind == Reply::Kind::bulk) {
      const auto report = LeftOverReport::decode(reply->text);
      if (report && push == pushes_) add_leftovers(member, *report);
      co_return;
    }
    co_await core_.scope->sleep(kPause);
  }
}

void Coordinator::add_leftovers(const MemberRecord& member, const LeftOverReport& report) {
  auto table = std::make_shared<RoutingTable>(*core_.table);
  if (!dmap::add_leftovers(*table, member, report)) return;
  for (std::size_t i = 0; i < core_.partitions.size(); ++i)
    if (table->routes[i] != core_.route(i)) core_.partitions[i].is_complete = false;
  core_.table = std::move(table);
  // Other members learn of it with the next table.
  next_push_ = std::min(next_push_, core_.clock.now() + core_.config.balance_interval);
}

void Coordinator::begin_epoch(std::uint64_t signature, Cause cause,
                              std::vector<MemberRecord> members) {
  const bool is_interrupted = epoch_.is_open && (epoch_.cause.reason == TableReason::node_join ||
                                                 epoch_.cause.reason == TableReason::node_left);
  if (is_interrupted && has_go_members_) interrupted_.push_back(epoch_.cause);
  epoch_ = {signature, std::move(cause), std::move(members), core_.clock.now(), {}, true};
  ++generation_;
  publish_(
      rebalance_start_event(event_source(), signature, epoch_.cause.reason, epoch_.cause.node));
}

bool Coordinator::acknowledge(std::uint64_t signature, std::uint64_t member) {
  if (signature != epoch_.signature) {
    // The member has got a table from another coordinator.
    next_push_ = std::min(next_push_, core_.clock.now() + core_.config.balance_interval);
    return false;
  }
  epoch_.acknowledged.insert(member);
  end_epoch_if_complete();
  return true;
}

bool Coordinator::has_earlier_holders() const {
  return std::any_of(core_.table->routes.begin(), core_.table->routes.end(),
                     [&](const Route& route) {
                       return route.owners.size() > 1 || route.backups.size() >= copies_;
                     });
}

void Coordinator::end_epoch_if_complete() {
  if (!epoch_.is_open) return;
  for (const MemberRecord& member : core_.members)
    if (!epoch_.acknowledged.contains(member.id)) return;
  epoch_.is_open = false;
  publish_(rebalance_complete_event(event_source(), epoch_.signature, epoch_.members));
  if (!interrupted_.empty()) {
    Cause again = std::move(interrupted_.back());
    interrupted_.pop_back();
    request(std::move(again));
  } else if (has_go_members_ && epoch_.cause.reason != TableReason::periodic) {
    // Owners written in Go send backups only once per table, which was before they had the entries.
    request({TableReason::periodic, {}, true});
  } else if (has_earlier_holders()) {
    // They have no entries any more.
    request({});
  }
}

}  // namespace goakt::dmap::internal
