#include "goakt/cluster/placement/io/relocator.h"

#include "goakt/actor/move.h"
#include "goakt/actor/publish.h"
#include "goakt/actor/remote.h"
#include "goakt/actor/system.h"
#include "goakt/base/address.h"
#include "goakt/base/host_port.h"
#include "goakt/base/pending_call.h"
#include "goakt/cluster/go/go_records.h"
#include "goakt/cluster/members/io/membership.h"
#include "goakt/cluster/members/split_brain_resolver.h"
#include "goakt/cluster/names/io/actor_directory.h"
#include "goakt/cluster/names/registry.h"
#include "goakt/cluster/placement/ended_sessions.h"
#include "goakt/cluster/placement/io/shared_rules.h"
#include "goakt/cluster/placement/io/survey.h"
#include "goakt/cluster/store/keys.h"
#include "goakt/remoting/client.h"
#include "goakt/remoting/peer.h"

#include <algorithm>
#include <chrono>
#include <future>
#include <utility>

namespace goakt::cluster {

namespace {

using std::chrono::seconds;

// How often the sessions are read, while actors are missing and otherwise.
constexpr Duration kBusyInterval = std::chrono::milliseconds(250);
constexpr Duration kIdleInterval = seconds(5);
// The records are read after each change of the sessions or members, and then at intervals that
// double. This is the back-off of failed starts. It also finds the entries that a distributed map
// was moving during a list, and those that requests of a failed node have written late.
constexpr Duration kMinReadInterval = std::chrono::milliseconds(500);
// The longest interval during a grace period, while actors are missing, and otherwise.
constexpr Duration kGraceReadInterval = seconds(1);
constexpr Duration kRetryReadInterval = seconds(10);
constexpr Duration kIdleReadInterval = seconds(60);
// How often the split-brain resolver is asked while it holds up the relocation.
constexpr Duration kResolverInterval = std::chrono::milliseconds(50);
constexpr Duration kQuestionTimeout = seconds(1);
// For the start of a batch, whose actors may have slow start hooks.
constexpr Duration kStartTimeout = seconds(30);
// So many failures are named in one event. The log has all.
constexpr std::size_t kMaxNamed = 20;

// If the process cannot have another thread, the call is deferred instead of throwing.
constexpr std::launch kThreadIfPossible = std::launch::async | std::launch::deferred;

std::string member_id(const std::vector<MemberInfo>& members, const std::string& remoting) {
  for (const MemberInfo& member : members)
    if (member.node && member.node->remoting_address() == remoting) return member.id;
  return remoting;
}

std::vector<std::string> present_nodes(const std::vector<MemberInfo>& members) {
  std::vector<std::string> present;
  for (const MemberInfo& member : members)
    if (member.is_present() && member.node) present.push_back(member.node->remoting_address());
  return present;
}

bool is_goaktd(const std::vector<MemberInfo>& members, const std::string& remoting) {
  return std::any_of(members.begin(), members.end(), [&](const MemberInfo& member) {
    return member.node && member.node->goaktd && member.node->remoting_address() == remoting;
  });
}

remoting::Peer peer_of(remoting::Client& client, const std::string& node, Duration timeout) {
  const HostPort address = parse_host_port(node).value_or(HostPort());
  return remoting::Peer(client, address.host, address.port, timeout);
}

// Makes an asynchronous call and waits for its result.
template <class T, class Start>
Result<T> wait_for(const Start& start) {
  return begin_call<T>(start).get();
}

}  // namespace

Relocator::Relocator(ActorSystem& system, RelocatorOptions options)
    : system_(system),
      options_(std::move(options)),
      relocation_(options_.client->max_batch_bytes()),
      thread_([this] { run(); }) {}

Relocator::~Relocator() {
  close();
}

void Relocator::wake() {
  {
    MutexLock lock(mutex_);
    is_woken_ = true;
  }
  changed_.notify_all();
}

void Relocator::stop() {
  {
    MutexLock lock(mutex_);
    is_stopping_ = true;
  }
  changed_.notify_all();
}

void Relocator::close() {
  stop();
  if (thread_.joinable()) thread_.join();
}

bool Relocator::is_stopping() const {
  MutexLock lock(mutex_);
  return is_stopping_;
}

bool Relocator::wait(Duration interval) {
  const auto until = std::chrono::steady_clock::now() + interval;
  MutexLock lock(mutex_);
  while (!is_stopping_ && !is_woken_ && responses_.empty() &&
         std::chrono::steady_clock::now() < until)
    changed_.wait_until(lock, until);
  // A session may have begun and ended since the last look.
  if (std::exchange(is_woken_, false)) note_change();
  return !is_stopping_;
}

void Relocator::note_change() {
  changed_at_ = SystemClock::instance().now();
  read_at_.reset();
}

TimePoint Relocator::next_read() const {
  if (!read_at_) return changed_at_;
  // A list of many records would keep the members waiting for their next requests.
  if (relocation_.has_backlog()) return TimePoint::max();
  Duration longest = relocation_.has_missing() ? kRetryReadInterval : kIdleReadInterval;
  if (relocation_.is_in_grace_period() || options_.departed_go_nodes->is_waiting())
    longest = kGraceReadInterval;
  return *read_at_ + std::clamp<Duration>(*read_at_ - changed_at_, kMinReadInterval, longest);
}

bool Relocator::is_responsible(const std::vector<MemberInfo>& members) const {
  if (!options_.membership->has_quorum()) return false;
  const auto oldest = std::find_if(members.begin(), members.end(), [](const MemberInfo& member) {
    return member.is_present() && member.node && member.node->goaktd;
  });
  return oldest != members.end() && oldest->self;
}

void Relocator::run() {
  Clock& clock = SystemClock::instance();
  Duration interval = kBusyInterval;
  while (wait(interval)) {
    const std::vector<MemberInfo> members = options_.membership->members();
    take_responses(members);
    const SplitBrainResolver* const resolver = options_.membership->resolver();
    if (resolver != nullptr && !resolver->is_settled()) {
      note_change();
      interval = kResolverInterval;
    } else if (!is_responsible(members)) {
      options_.departed_go_nodes->forget_departed(present_nodes(members));
      relocation_.clear();
      note_change();
      interval = kIdleInterval;
    } else if (!look(members)) {
      interval = kBusyInterval;
    } else {
      start_missing(members);
      report_failures(members);
      for (const auto& summary : relocation_.take_summaries()) report(members, summary);
      const bool is_busy =
          relocation_.is_busy() || relocation_.is_due() || relocation_.has_backlog();
      const TimePoint now = clock.now();
      interval = std::min(now + (is_busy ? kBusyInterval : kIdleInterval), next_read()) - now;
    }
  }
  requests_.clear();
}

std::optional<std::vector<StoreEntry>> Relocator::list(std::string_view prefix) const {
  auto entries = wait_for<std::vector<StoreEntry>>(
      [&](auto done) { options_.store->list(std::string(prefix), std::move(done)); });
  if (!entries) return std::nullopt;
  return *std::move(entries);
}

bool Relocator::end_sessions(const std::vector<StoreEntry>& sessions,
                             const std::vector<MemberInfo>& members) const {
  std::vector<KnownNode> nodes;
  for (const MemberInfo& member : members)
    if (member.node)
      nodes.push_back({member.node->remoting_address(), member.birthdate, !member.is_present()});
  bool has_ended = false;
  for (const StoreEntry& session : find_ended_sessions(sessions, nodes)) {
    const auto removed = wait_for<StoreWrite>(
        [&](auto done) { options_.store->remove(session.key, session.version, std::move(done)); });
    if (!removed) continue;
    has_ended = true;
    options_.log.info("the names of a node are free, because its process has ended",
                      {{"node", member_id(members, session.value)}});
  }
  return has_ended;
}

bool Relocator::adopt_go_actors(std::vector<StoreEntry>& records,
                                const std::vector<MemberInfo>& members) {
  const std::vector<std::string> present = present_nodes(members);
  const bool has_go_leader = !is_goaktd(members, present.front());
  if (has_go_leader) options_.departed_go_nodes->forget_departed(present);
  // Only GoAkt nodes have grains.
  std::optional<std::vector<StoreEntry>> with_grains;
  if (!std::ranges::all_of(present, [&](const auto& node) { return is_goaktd(members, node); })) {
    with_grains = list(kGrainPrefix);
    if (!with_grains) return false;
    with_grains->insert(with_grains->end(), records.begin(), records.end());
  }
  const auto changes = options_.departed_go_nodes->update(
      with_grains ? *with_grains : records, present, SystemClock::instance().now(),
      has_go_leader ? DepartedGoNodes::kGoLeaderTime : Duration::zero());
  if (changes.empty()) return true;
  if (!write_changes(*options_.store, changes)) return false;
  auto changed = list(kActorPrefix);
  if (!changed) return false;
  records = *std::move(changed);
  return true;
}

bool Relocator::look(const std::vector<MemberInfo>& members) {
  Clock& clock = SystemClock::instance();
  // Responses end the wait more often than the sessions need to be read.
  if (clock.now() < std::min(looked_at_ + kBusyInterval, next_read())) return true;
  looked_at_ = clock.now();
  std::vector<std::string> present = present_nodes(members);
  auto sessions = list(kSessionPrefix);
  if (!sessions) return false;
  const bool has_ended = options_.trusts_gossip && end_sessions(*sessions, members);
  if (has_ended || *sessions != sessions_ || present != present_) note_change();
  present_ = std::move(present);
  return clock.now() < next_read() || read_records(members);
}

bool Relocator::read_records(const std::vector<MemberInfo>& members) {
  Clock& clock = SystemClock::instance();
  // The copies that belong to open requests must remain. The first read after a change omits this
  // rare case, so that the usual relocation does not wait for it.
  if (read_at_ && requests_.empty() && !restore_record_copies(*options_.store)) return false;
  auto records = list(kActorPrefix);
  if (!records || !adopt_go_actors(*records, members)) return false;
  // Again, because an owner's session may have begun after the first list.
  auto sessions = list(kSessionPrefix);
  if (!sessions) return false;
  for (const auto& [node, count] : relocation_.update(*records, *sessions, present_, clock.now())) {
    options_.log.info("the actors of a node that has left are being started on other nodes",
                      {{"node", member_id(members, node)}, {"actors", count}});
    publish(system_, RelocationStarted{member_id(members, node), clock.wall(), count, 0, false});
  }
  sessions_ = *std::move(sessions);
  read_at_ = clock.now();
  return true;
}

std::vector<Host> Relocator::find_targets(const std::vector<MemberInfo>& members) const {
  return survey_hosts(members, *options_.states, *options_.client, kQuestionTimeout);
}

std::vector<Relocation::Failure> Relocator::start_on_goaktd(const Relocation::Batch& batch) const {
  std::vector<Relocation::Failure> failures;
  const auto peer = peer_of(*options_.client, batch.target, kStartTimeout);
  if (const auto answer = peer.relocate(batch.departed, batch.records).get()) {
    for (const auto& failure : *answer) failures.push_back({failure.name, failure.reason});
  } else {
    for (const std::string& name : batch.names)
      failures.push_back({name, answer.error().message()});
  }
  return failures;
}

std::vector<Relocation::Failure> Relocator::start_on_go_node(const Relocation::Batch& batch) const {
  std::vector<Relocation::Failure> failures;
  std::vector<std::future<Result<std::string>>> answers(batch.names.size());
  Store& store = *options_.store;
  const auto peer = peer_of(*options_.client, batch.target, kStartTimeout);
  for (std::size_t i = 0; i < batch.names.size(); ++i) {
    if (is_stopping())
      failures.push_back({batch.names[i], "this node is stopping"});
    else if (const Status removed = set_record_aside(store, batch.names[i], batch.records[i]))
      answers[i] = peer.spawn_again(batch.records[i], /*may_run_elsewhere=*/true);
    else
      failures.push_back({batch.names[i], removed.error().message()});
  }
  // After an error of the store the copy remains, and read_records() restores it.
  for (std::size_t i = 0; i < batch.names.size() && !is_stopping(); ++i) {
    if (!answers[i].valid()) continue;
    const auto address = answers[i].get();
    if (address || address.error().is(ErrorCode::actor_already_exists)) {
      static_cast<void>(discard_record_copy(store, batch.records[i]));
    } else {
      static_cast<void>(restore_record_copy(store, batch.names[i], batch.records[i]));
      failures.push_back({batch.names[i], address.error().message()});
    }
  }
  return failures;
}

void Relocator::start_missing(const std::vector<MemberInfo>& members) {
  std::vector<Host> targets;
  if (relocation_.is_due()) targets = find_targets(members);
  const TimePoint now = SystemClock::instance().now();
  // Without targets, the actors remain due.
  auto batches = targets.empty()
                     ? relocation_.next(now)
                     : relocation_.next(std::move(targets), *options_.rules->cached(), now);
  for (Relocation::Batch& batch : batches) {
    const auto request = [this, is_go = !is_goaktd(members, batch.target)](Relocation::Batch sent) {
      auto failures = is_go ? start_on_go_node(sent) : start_on_goaktd(sent);
      MutexLock lock(mutex_);
      responses_.push_back({std::move(sent), std::move(failures)});
      changed_.notify_all();
    };
    std::future<void>& thread = requests_[batch.id];
    thread = std::async(kThreadIfPossible, request, batch);
    if (thread.wait_for(Duration::zero()) == std::future_status::deferred) thread.wait();
  }
}

void Relocator::take_responses(const std::vector<MemberInfo>& members) {
  MutexLock lock(mutex_);
  const std::vector<Response> responses = std::exchange(responses_, {});
  lock.unlock();
  for (const auto& [batch, failures] : responses) {
    requests_.erase(batch.id);
    const std::string text = "to " + member_id(members, batch.target);
    for (std::string& name : relocation_.finish(batch, failures, SystemClock::instance().now()))
      options_.on_event("actor.relocated", std::move(name), text);
  }
}

void Relocator::report_failures(const std::vector<MemberInfo>& members) {
  for (const auto& [departed, failures] : relocation_.take_failures()) {
    const std::string node = member_id(members, departed);
    failed_ += failures.size();
    for (const auto& [name, reason] : failures)
      options_.log.warn("an actor of a node that has left could not be started",
                        {{"node", node}, {"actor", name}, {"reason", reason}});
  }
}

void Relocator::report(const std::vector<MemberInfo>& members, const Relocation::Summary& summary) {
  const std::string node = member_id(members, summary.departed);
  relocated_ += summary.relocated;
  std::string named;
  for (std::size_t i = 0; i < std::min(summary.failures.size(), kMaxNamed); ++i) {
    const auto& [name, reason] = summary.failures[i];
    named += (i == 0 ? "" : "; ") + name + ": " + reason;
  }
  if (!summary.failures.empty())
    publish(system_, RelocationFailed{node, SystemClock::instance().wall(), summary.failures.size(),
                                      0, named});
  options_.log.info(
      "relocation finished",
      {{"node", node}, {"relocated", summary.relocated}, {"failed", summary.failures.size()}});
  options_.on_event("relocation.finished", node,
                    std::to_string(summary.relocated) + " actors relocated, " +
                        std::to_string(summary.failures.size()) + " failed");
}

void Relocator::hand_over_singletons() {
  std::vector<Pid> singletons = system_.actors();
  // One whose move has no result yet may run on another node, and a stop would follow it there.
  std::erase_if(singletons,
                [](const Pid& actor) { return !actor.is_singleton() || is_moving(actor); });
  if (singletons.empty()) return;
  const std::vector<MemberInfo> members = options_.membership->members();
  const std::string self = options_.membership->id();
  std::vector<Host> targets = find_targets(members);
  std::erase_if(targets,
                [&](const auto& target) { return target.id() == self || !target.is_goaktd; });
  // At the same time, so that a slow start delays no other.
  std::vector<std::future<void>> transfers;
  for (const Pid& actor : singletons) {
    const auto host = std::find_if(targets.begin(), targets.end(), [&](const auto& target) {
      return target.can_run(actor.kind(), RemoteAccess::role_of(actor));
    });
    if (host == targets.end()) continue;
    transfers.push_back(std::async(kThreadIfPossible, &Relocator::hand_over, this, actor,
                                   host->status.remoting, host->id()));
  }
  for (const auto& transfer : transfers) transfer.wait();
}

void Relocator::hand_over(const Pid& actor, const std::string& target, const std::string& id) {
  const std::string name(actor.name());
  const std::string self(Address::parse(actor.path())->host_port());
  auto offered = begin_call<std::optional<std::string>>(
      [&](auto done) { options_.directory->offer_when_stopped(name, std::move(done)); });
  static_cast<void>(actor.stop_blocking());
  if (offered.wait_for(kQuestionTimeout) != std::future_status::ready) return;
  const auto record = offered.get();
  if (!record || !*record) return;
  const auto failures =
      peer_of(*options_.client, target, kStartTimeout).relocate(self, {**record}).get();
  if (failures && failures->empty()) {
    options_.log.info("a singleton continues on another node", {{"actor", name}, {"node", id}});
    return options_.on_event("actor.relocated", name, "to " + id);
  }
  options_.log.warn("a singleton could not be handed over; the leader will start it",
                    {{"actor", name},
                     {"node", id},
                     {"reason", failures ? failures->front().reason : failures.error().message()}});
}

}  // namespace goakt::cluster
