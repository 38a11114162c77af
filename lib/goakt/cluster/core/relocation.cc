#include "goakt/cluster/core/relocation.h"

#include "goakt/cluster/core/keys.h"

#include <algorithm>
#include <chrono>
#include <tuple>
#include <utility>

namespace goakt::cluster {

namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;

constexpr Duration kRetryInterval = milliseconds(500);
// After the failure was reported.
constexpr Duration kLateRetryInterval = seconds(10);

// The sessions that have not ended.
class Sessions {
 public:
  explicit Sessions(const std::vector<StoreEntry>& entries) {
    for (const StoreEntry& entry : entries) {
      const std::string_view session = std::string_view(entry.key).substr(kSessionPrefix.size());
      all_.emplace(session);
      // NODE/BIRTHDATE/NUMBER
      const std::string_view process = session.substr(0, session.rfind('/'));
      processes_.emplace(process);
      nodes_.emplace(process.substr(0, process.rfind('/')));
    }
  }

  const std::unordered_set<std::string>& nodes() const { return nodes_; }

  bool contains(const NodeSession& session) const { return all_.contains(session.to_string()); }

  // The process has lost its session, and registers its actors for another one.
  bool has_process_of(const NodeSession& session) const {
    const std::string text = session.to_string();
    return processes_.contains(text.substr(0, text.rfind('/')));
  }

 private:
  std::unordered_set<std::string> all_;
  std::unordered_set<std::string> processes_;
  std::unordered_set<std::string> nodes_;
};

// Keeps the hosts that the rules prefer, and at least one.
void keep_preferred(std::vector<Host*>& hosts, std::string_view pin,
                    const PlacementPolicy* policy) {
  if (!pin.empty()) prefer(hosts, [&](const Host* host) { return host->id() == pin; });
  prefer(hosts, [&](const Host* host) { return host->is_allowed_by(policy); });
  remove_outdated(hosts, [](const Host* host) { return host->status.app_version; });
}

}  // namespace

std::map<std::string, std::size_t> Relocation::update(
    const std::vector<StoreEntry>& records, const std::vector<StoreEntry>& session_entries,
    const std::vector<std::string>& present, TimePoint now) {
  const Sessions sessions(session_entries);
  const std::unordered_set<std::string> members(present.begin(), present.end());
  std::map<std::string, std::size_t> departed;
  std::map<std::string, Missing> missing;
  std::unordered_map<std::string, TimePoint> ended;
  for (const StoreEntry& entry : records) {
    auto record = ActorRecord::decode(entry.value);
    // The nodes of GoAkt have no sessions.
    if (!record || !record->relocatable || record->owner.birthdate == 0) continue;
    const NodeSession& owner = record->owner;
    const bool is_offered = owner.number == NodeSession::kNone;
    if (!is_offered && (sessions.contains(owner) || sessions.has_process_of(owner))) continue;
    if (!is_offered && members.contains(owner.node) && !sessions.nodes().contains(owner.node)) {
      const std::string session = owner.to_string();
      const auto known = ended_.find(session);
      const TimePoint since = known == ended_.end() ? now : known->second;
      ended.emplace(session, since);
      if (now - since < kGracePeriod) continue;
    }
    std::string name(record->address.name());
    if (const auto known = missing_.find(name);
        known != missing_.end() && known->second.version == entry.version) {
      missing.insert(missing_.extract(known));
      continue;
    }
    ++departed[owner.node];
    summary_of(owner.node);
    missing.emplace(
        std::move(name),
        Missing{.record = *std::move(record), .value = entry.value, .version = entry.version});
  }
  missing_ = std::move(missing);
  ended_ = std::move(ended);
  is_busy_ = !ended_.empty() || std::any_of(missing_.begin(), missing_.end(), [](const auto& item) {
    return !item.second.is_reported;
  }) || std::any_of(sessions.nodes().begin(), sessions.nodes().end(), [&](const std::string& node) {
    return !members.contains(node);
  });
  return departed;
}

Relocation::Summary& Relocation::summary_of(const std::string& departed) {
  Summary& summary = open_[departed];
  summary.departed = departed;
  return summary;
}

bool Relocation::is_due(TimePoint now) const {
  return std::any_of(missing_.begin(), missing_.end(),
                     [&](const auto& item) { return item.second.next <= now; });
}

std::vector<Relocation::Batch> Relocation::next(std::vector<Host> targets,
                                                const PlacementRules& rules, TimePoint now) {
  std::map<std::tuple<std::string, std::string, std::size_t>, Batch> batches;
  std::map<std::string, std::size_t> sizes;
  std::vector<Failure> impossible;
  for (auto& [name, actor] : missing_) {
    if (actor.next > now) continue;
    std::vector<Host*> able;
    for (Host& target : targets)
      if (target.can_run(actor.record.kind, actor.record.role.value_or("")))
        able.push_back(&target);
    if (able.empty()) {
      const std::string role = actor.record.role.value_or("");
      impossible.push_back({name, "no other node has the kind " + actor.record.kind +
                                      (role.empty() ? "" : " and the role " + role)});
      continue;
    }
    const auto has_refused = [&](const Host* t) {
      return actor.refused_by.contains(t->status.remoting);
    };
    if (std::all_of(able.begin(), able.end(), has_refused)) actor.refused_by.clear();
    std::erase_if(able, has_refused);
    if (!actor.record.is_singleton)
      keep_preferred(able, rules.pin_of(name), rules.policy_of(actor.record.kind));
    std::erase_if(able, [&](const Host* t) {
      return sizes[t->status.remoting] == kParallelBatches * kMaxBatch;
    });
    if (able.empty()) continue;  // in the next round
    const auto load = [](const Host* host) { return host->load_with(host->actors + 1); };
    Host& target = *(actor.record.is_singleton ? able.front() : std::ranges::min(able, {}, load));
    ++target.actors;
    const std::size_t number = sizes[target.status.remoting]++ / kMaxBatch;
    Batch& batch = batches[{target.status.remoting, actor.record.owner.node, number}];
    batch.target = target.status.remoting;
    batch.departed = actor.record.owner.node;
    batch.names.push_back(name);
    batch.records.push_back(actor.value);
  }
  for (Failure& failure : impossible) fail(failure.name, std::move(failure.reason), now);
  std::vector<Batch> result;
  for (auto& [key, batch] : batches) result.push_back(std::move(batch));
  return result;
}

void Relocation::finish(const Batch& batch, const std::vector<Failure>& failures, TimePoint now) {
  std::unordered_set<std::string_view> failed;
  for (const Failure& failure : failures) {
    const auto actor = missing_.find(failure.name);
    if (actor == missing_.end()) continue;
    failed.insert(failure.name);
    actor->second.refused_by.insert(batch.target);
    fail(failure.name, failure.reason, now);
  }
  for (const std::string& name : batch.names)
    if (!failed.contains(name) && missing_.erase(name) != 0) ++summary_of(batch.departed).relocated;
}

void Relocation::fail(const std::string& name, std::string reason, TimePoint now) {
  Missing& actor = missing_.at(name);
  ++actor.attempts;
  actor.next = now + (actor.is_reported ? kLateRetryInterval : actor.attempts * kRetryInterval);
  if (actor.attempts < kAttempts || std::exchange(actor.is_reported, true)) return;
  actor.next = now + kLateRetryInterval;
  summary_of(actor.record.owner.node).failures.push_back({name, std::move(reason)});
}

std::vector<Relocation::Summary> Relocation::take_summaries() {
  std::unordered_set<std::string> unfinished;
  for (const auto& [name, actor] : missing_)
    if (!actor.is_reported) unfinished.insert(actor.record.owner.node);
  std::vector<Summary> finished;
  for (auto& [node, summary] : open_)
    if (!unfinished.contains(node)) finished.push_back(std::move(summary));
  std::erase_if(open_, [&](const auto& item) { return !unfinished.contains(item.first); });
  return finished;
}

}  // namespace goakt::cluster
