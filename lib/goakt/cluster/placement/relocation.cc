#include "goakt/cluster/placement/relocation.h"

#include "goakt/base/assert.h"
#include "goakt/cluster/store/owner_label.h"
#include "goakt/cluster/timing.h"

#include <algorithm>
#include <iterator>
#include <set>
#include <utility>

namespace goakt::cluster {

std::map<NodeAddress, std::size_t> Relocation::update(
    const std::vector<StoreEntry>& records, const std::vector<StoreEntry>& session_entries,
    const std::vector<NodeAddress>& present, TimePoint now, const RestartCheck& check_restart) {
  owners_.update(sessions_in(session_entries), present, now);
  is_in_grace_period_ = false;
  std::map<NodeAddress, std::size_t> departed;
  std::unordered_map<std::string, Missing> missing;
  // What has not been sent is planned again, and so is what a member that has left was to start.
  due_.clear();
  backlog_ = 0;
  std::erase_if(requests_,
                [&](const auto& item) { return !owners_.is_member(item.second.target); });
  for (const StoreEntry& entry : records) {
    auto record = ActorRecord::decode(entry.value);
    // The nodes of GoAkt have no sessions.
    if (!record || record->owner.birthdate == 0) continue;
    if (!record->relocatable) continue;
    const NodeSession& owner = record->owner;
    const OwnerState state = owners_.state_of(owner);
    if (state == OwnerState::in_grace || state == OwnerState::cut_off) is_in_grace_period_ = true;
    if (!needs_successor(state)) continue;
    const std::string name(record->address.name());
    if (const auto known = missing_.find(name); known != missing_.end()) {
      missing.insert(missing_.extract(known));
    } else {
      ++departed[owner.node];
      ++progress_[owner.node].pending;
      missing.emplace(name, Missing{.departed = owner.node, .placed = {name}});
    }
    Missing& actor = missing.at(name);
    if (const auto request = requests_.find(actor.batch); request != requests_.end()) {
      if (actor.version == entry.version) continue;
      // The target has given the record back, but its response with the error has yet to arrive.
      // Another start in the same request can delay it for long.
      actor.placed.failed_targets.insert(actor.target_id);
      std::string reason = "its start has failed on " + actor.target_name;
      if (!actor.start_error.empty()) reason += "; the last known error is: " + actor.start_error;
      fail(name, actor, std::move(reason), now);
    }
    if (const Status allowed = check_restart(*record); !allowed) {
      actor.placed.failed_targets.clear();
      fail(name, actor, allowed.error().message(), now);
      continue;
    }
    actor.placed.kind = std::move(record->kind);
    actor.placed.role = record->role.value_or("");
    actor.placed.is_singleton = record->is_singleton;
    actor.placed.needs_go = record->needs_go;
    actor.value = entry.value;
    actor.version = entry.version;
    due_.push_back(name);
  }
  for (auto& [name, actor] : missing_) {
    // A name is claimed before pre_start, so only the response tells whether the actor runs.
    if (requests_.contains(actor.batch) || actor.has_just_failed)
      missing.emplace(name, std::move(actor));
    else  // A request that has timed out may have started it.
      count_out(actor, /*is_relocated=*/!actor.placed.failed_targets.empty());
  }
  missing_ = std::move(missing);
  for (auto& [name, actor] : missing_) actor.has_just_failed = false;
  const auto is_pending = [](const auto& item) { return item.second.pending != 0; };
  is_busy_ =
      is_in_grace_period_ || std::ranges::any_of(progress_, is_pending) || owners_.has_absent();
  return departed;
}

Inventory Relocation::take_due(std::vector<Host> targets) {
  targets_ = targets;
  backlog_ = due_.size();
  Inventory inventory{std::move(targets)};
  for (const std::string& name : std::exchange(due_, {}))
    inventory.actors.push_back(missing_.at(name).placed);
  return inventory;
}

void Relocation::block(const std::vector<PlannedMove>& blocked, TimePoint now) {
  GOAKT_ASSERT(blocked.size() <= backlog_);
  backlog_ -= blocked.size();
  for (const PlannedMove& start : blocked)
    fail(start.name, missing_.at(start.name), start.reason, now);
}

Relocation::Batch Relocation::begin(const MemberId& to, std::vector<std::string> names,
                                    TimePoint now) {
  const auto target = std::ranges::find(targets_, to, &Host::id);
  GOAKT_ASSERT(target != targets_.end() && !names.empty() && names.size() <= backlog_);
  backlog_ -= names.size();
  Batch batch{++last_batch_, target->address(), departed_node_of(names.front()), {}, {}};
  batch.names = std::move(names);
  requests_.emplace(batch.id, Request{batch.target, now});
  for (const std::string& name : batch.names) {
    Missing& actor = missing_.at(name);
    actor.batch = batch.id;
    actor.target_id = to;
    actor.target_name = target->name;
    // All eligible members have failed, so each of them gets another attempt.
    if (actor.placed.failed_targets.contains(to)) actor.placed.failed_targets.clear();
    batch.records.push_back(actor.value);
  }
  return batch;
}

std::vector<std::string> Relocation::finish(const Batch& batch,
                                            const std::vector<Failure>& failures, TimePoint now) {
  std::vector<std::string> relocated;
  if (requests_.erase(batch.id) == 0) return relocated;
  for (const Failure& failure : failures) {
    const auto actor = missing_.find(failure.name);
    if (actor == missing_.end()) continue;
    const bool is_latest_attempt = actor->second.batch == batch.id;
    if (is_latest_attempt || actor->second.start_error.empty())
      actor->second.start_error = failure.reason;
    if (!is_latest_attempt) continue;
    actor->second.placed.failed_targets.insert(actor->second.target_id);
    actor->second.has_just_failed = true;
    fail(failure.name, actor->second, failure.reason, now);
  }
  for (const std::string& name : batch.names) {
    const auto actor = missing_.find(name);
    if (actor == missing_.end() || actor->second.batch != batch.id) continue;
    count_out(actor->second, /*is_relocated=*/true);
    missing_.erase(actor);
    relocated.push_back(name);
  }
  return relocated;
}

void Relocation::fail(const std::string& name, Missing& actor, std::string reason, TimePoint now) {
  actor.batch = 0;
  actor.reason = reason;
  if (!actor.failing_since) actor.failing_since = now;
  if (now - *actor.failing_since < kStartFailureReportDelay ||
      std::exchange(actor.is_reported, true))
    return;
  Progress& progress = progress_.at(actor.departed);
  --progress.pending;
  progress.new_failures.push_back({name, reason});
  progress.summary.failures.push_back({name, std::move(reason)});
}

std::vector<Relocation::Failure> Relocation::first_missing(std::size_t limit, TimePoint now) const {
  if (limit == 0) return {};
  std::set<std::string> first;
  for (const auto& [name, actor] : missing_) {
    if (first.size() == limit && name > *first.rbegin()) continue;
    first.insert(name);
    if (first.size() > limit) first.erase(std::prev(first.end()));
  }
  std::vector<Failure> actors;
  for (const std::string& name : first) {
    const Missing& actor = missing_.at(name);
    const auto request = requests_.find(actor.batch);
    const bool is_slow =
        request != requests_.end() && now - request->second.sent_at >= kSlowStartTime;
    std::string reason = actor.reason;
    if (is_slow || (reason.empty() && actor.batch != 0))
      reason = actor.target_id.text() + " has not confirmed the start yet";
    if (reason.empty() && has_backlog()) reason = "it waits for the starts of other actors";
    if (reason.empty()) reason = "no member that accepts actors has responded";
    actors.push_back({name, std::move(reason)});
  }
  return actors;
}

void Relocation::count_out(const Missing& actor, bool is_relocated) {
  if (!actor.is_reported) --progress_.at(actor.departed).pending;
  if (is_relocated) ++progress_[actor.departed].summary.relocated;
}

std::map<NodeAddress, std::vector<Relocation::Failure>> Relocation::take_failures() {
  std::map<NodeAddress, std::vector<Failure>> failures;
  for (auto& [node, progress] : progress_)
    if (!progress.new_failures.empty()) failures[node] = std::exchange(progress.new_failures, {});
  return failures;
}

std::vector<Relocation::Summary> Relocation::take_summaries() {
  std::vector<Summary> finished;
  for (auto& [node, progress] : progress_) {
    if (progress.pending != 0) continue;
    progress.summary.departed = node;
    finished.push_back(std::move(progress.summary));
  }
  std::erase_if(progress_, [](const auto& item) { return item.second.pending == 0; });
  return finished;
}

void Relocation::clear() {
  const std::uint64_t last_batch = last_batch_;
  *this = Relocation();
  // The response to an open request must not be taken for that to a later one.
  last_batch_ = last_batch;
}

}  // namespace goakt::cluster
