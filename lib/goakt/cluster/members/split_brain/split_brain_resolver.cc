#include "goakt/cluster/members/split_brain/split_brain_resolver.h"

#include "goakt/base/assert.h"
#include "goakt/base/hash.h"

#include <algorithm>
#include <utility>

namespace goakt::cluster {

namespace {

Error not_active(const SplitBrainStatus& status, const NameOf& name_of) {
  return Error(ErrorCode::cluster_quorum, status.describe(name_of))
      .with_hint("goaktctl cluster check --summary");
}

std::unique_ptr<Arbitration> choose_arbitration(const ResolverNode& node, coro::Strand& strand,
                                                std::shared_ptr<Store> lease_store) {
  if (node.strategy.kind != SplitBrainStrategy::Kind::lease)
    return std::make_unique<Arbitration>(node);
  return lease_store ? make_etcd_arbitration(node, strand, std::move(lease_store))
                     : make_database_arbitration(node);
}

// The diagram in the header, and the leave, which ends each of its states.
bool is_resolver_transition(ResolverState from, ResolverState to) {
  using enum ResolverState;
  switch (from) {
    case joining:
    case down:
      return to == active || to == left;
    case active:
      return to == paused || to == down || to == left;
    case paused:
      return to == active || to == down || to == left;
    default:
      return false;
  }
}

}  // namespace

std::uint64_t SplitBrainOptions::digest() const {
  return stable_hash(std::string(strategy.name()) + "/" + std::to_string(timeout.count()));
}

SplitBrainResolver::SplitBrainResolver(Clock& clock, SplitBrainOptions options,
                                       std::shared_ptr<Store> lease_store)
    : clock_(clock),
      options_(options),
      node_{.strategy = options.strategy, .timeout = options.timeout},
      arbitration_(choose_arbitration(node_, *strand_, std::move(lease_store))),
      detector_(node_, *arbitration_, *strand_, [this](const auto& step) { run_input(step); }),
      admissions_(
          *strand_, node_.voters,
          {.patience = ResolverNode::kMergeTimeouts * options.timeout,
           .first_retry = tick_interval(),
           .later_retry = node_.interval,
           .max_asked_names = options.max_asked_names,
           .name_of = options.name_of,
           .ask = [this](const Voter& voter, const auto& claim,
                         bool is_repeated) { detector_.request(voter, is_repeated, &claim); }}),
      observers_(node_, *arbitration_, *strand_) {
  node_.options = options.digest() + arbitration_->digest();
}

// --- Inputs ---

void SplitBrainResolver::on_verdict(OnVerdict observer) {
  const auto inside = strand_->enter();
  observers_.observe_verdict(std::move(observer));
}

void SplitBrainResolver::open(MemberProcess self, Transport transport) {
  const auto inside = strand_->enter();
  GOAKT_ASSERT(!node_.is_open);
  detector_.open(std::move(transport));
  node_.voters = VoterTable(std::move(self));
  node_.is_open = true;
  observers_.notify_verdict();
}

void SplitBrainResolver::start(ControlledActors actors) {
  const auto inside = strand_->enter();
  GOAKT_ASSERT(!has_started_);
  actors_ = std::move(actors);
  has_started_ = true;
  if (begin_input()) decide();
}

void SplitBrainResolver::leave() {
  const auto inside = strand_->enter();
  actors_ = {};
  if (!begin_input()) return;
  set_state(ResolverState::left);
  detector_.send_heartbeats();
  continue_admissions();
}

void SplitBrainResolver::close() {
  const auto inside = strand_->enter();
  node_.is_open = false;
  node_.state = ResolverState::left;
  node_.is_settled = false;
  observers_.notify_verdict();
  continue_admissions();
}

void SplitBrainResolver::tick() {
  const auto inside = strand_->enter();
  if (!begin_input()) return;
  if (node_.now >= next_tick_) next_tick_ = TimePoint::max();
  admissions_.forget_old_questions(node_.now);
  if (const Voter* arbiter = arbitration_->arbiter_to_ask()) detector_.request(*arbiter, false);
  for (const MemberProcess& lost : arbitration_->lost_members()) detector_.declare_dead(lost);
  decide();
}

void SplitBrainResolver::on_tick_needed(std::function<void(Duration)> request) {
  const auto inside = strand_->enter();
  GOAKT_ASSERT(!request_tick_);
  request_tick_ = std::move(request);
  if (begin_input()) request_tick();
}

void SplitBrainResolver::on_member(const MemberProcess& process, Presence presence,
                                   bool is_goaktd) {
  run_input([&] { return detector_.on_member(process, presence, is_goaktd); });
}

void SplitBrainResolver::on_message(std::string_view bytes) {
  const auto message = Heartbeat::decode(bytes);
  const auto inside = strand_->enter();
  if (!message || !node_.is_open || message->sender.id == node_.voters.self().id) return;
  if (!begin_input()) return detector_.respond_without_vote(*message);
  Voter* const voter = detector_.sender_of(*message);
  if (voter == nullptr) return;
  const bool is_new = voter->latest.sent == Voter::kNever;
  if (detector_.take_state(*voter, *message)) obey_fences(*voter, *message);
  if (is_new && has_actors(message->state) && has_actors(node_.state) &&
      arbitration_->meet_other_cluster(*voter))
    give_way();
  if (message->is_response) {
    on_response(*voter, *message);
  } else {
    on_request(*voter, *message);
    if (is_new) detector_.request(*voter, message->is_reliable);
  }
  decide();
}

void SplitBrainResolver::on_request(Voter& voter, const Heartbeat& message) {
  std::optional<NameUse> name_use;
  // A member whose question has no answer repeats it, and does not claim the name meanwhile.
  // The note precedes the answer, so that a claim which the answer misses finds it.
  if (!message.name.empty() && admissions_.note_question(node_.now, message.name))
    name_use = actors_.use_of(message.name, message.name_version);
  detector_.respond(voter, message, name_use);
}

void SplitBrainResolver::on_response(Voter& voter, const Heartbeat& message) {
  for (const Heartbeat::Fence& fence : message.fences)
    if (fence.process == node_.voters.self_key()) return;
  if (!message.name.empty()) admissions_.on_answer(voter, message, node_.view);
  detector_.take_response(voter, message);
}

void SplitBrainResolver::on_report_changed(std::function<void()> request) {
  const auto inside = strand_->enter();
  observers_.observe_report(std::move(request));
}

ClusterReport SplitBrainResolver::report_cluster(const LeaseFacts& facts) {
  const auto inside = strand_->enter();
  // A new term as the arbiter must not hide that the previous one has expired.
  begin_input();
  arbitration_->take(facts);
  if (begin_input()) decide();
  return arbitration_->report();
}

std::vector<std::string> SplitBrainResolver::down_unreachable(const VoterTable::Filter& is_dead) {
  const auto inside = strand_->enter();
  if (!begin_input()) return {};
  std::vector<std::string> ids = node_.status().unreachable;
  for (const Voter& voter : node_.voters)
    if (is_dead && std::ranges::count(ids, voter.process.id) != 0 && !is_dead(voter)) return {};
  for (Voter& voter : node_.voters)
    if (std::ranges::count(ids, voter.process.id) != 0) voter.standing = Voter::Standing::fenced;
  if (!ids.empty() && node_.state != ResolverState::joining) has_operator_fence_ = true;
  decide();
  return ids;
}

void SplitBrainResolver::admit(const std::string& name, Version version, bool asks_all, Done done) {
  if (node_.state == ResolverState::off || (!asks_all && admits_at_once())) return done({});
  const auto inside = strand_->enter();
  begin_input();
  admissions_.add(node_.now, {name, version, asks_all, std::move(done)});
  continue_admissions();
  request_tick();
}

// --- Queries ---

SplitBrainStatus SplitBrainResolver::status() {
  const auto inside = strand_->enter();
  return node_.status();
}

std::set<std::string> SplitBrainResolver::responders(Duration within) {
  const auto inside = strand_->enter();
  const TimePoint limit = clock_.now() - within;
  std::set<std::string> ids;
  for (const Voter& voter : node_.voters)
    if (voter.has_resolver && voter.contact > limit) ids.insert(voter.process.id);
  return ids;
}

bool SplitBrainResolver::is_arbiter() {
  const auto inside = strand_->enter();
  return clock_.now() < arbitration_->end_of_lease();
}

Status SplitBrainResolver::check() {
  if (node_.is_active() || node_.state == ResolverState::off) return {};
  return unexpected(not_active(status(), options_.name_of));
}

// --- Decisions ---

void SplitBrainResolver::run_input(const std::function<bool()>& step) {
  const auto inside = strand_->enter();
  if (begin_input() && step()) return decide();
  // What gossip says about another process with the id of a member can change the verdict alone.
  observers_.notify_verdict();
}

bool SplitBrainResolver::begin_input() {
  node_.now = clock_.now();
  if (!node_.is_open || node_.state == ResolverState::off || node_.state == ResolverState::left)
    return false;
  // Other members may take over names only on the word of a node that is active.
  GOAKT_ASSERT(!node_.is_settled || node_.is_active());
  GOAKT_ASSERT(has_started_ || node_.state == ResolverState::joining);
  node_.has_lease = node_.now < arbitration_->end_of_lease();
  // This precedes the input, because a response must not hide that the previous ones have expired.
  if (node_.is_active() && !node_.has_support()) set_state(ResolverState::paused);
  return true;
}

void SplitBrainResolver::decide() {
  GOAKT_ASSERT(node_.is_open);
  if (has_actors(node_.state) && arbitration_->is_excluded()) give_way();
  fence_absent_members();
  detector_.report_missed_failures();
  if (!node_.is_active()) try_to_activate();
  if (arbitration_->awaits_arbiter()) state_since_ = node_.now;
  if (node_.state == ResolverState::paused && node_.now - state_since_ >= options_.stable_after &&
      !node_.has_support())
    set_state(ResolverState::down);
  arbitration_->request_lease();

  VoterTable& voters = node_.voters;
  const std::uint64_t view = voters.view([](const Voter&) { return true; });
  // While first responses are missing, further changes follow.
  if (std::exchange(node_.view, view) != view && voters.all_members(&Voter::counts))
    detector_.request_round();
  const bool is_active = node_.is_active();
  if (is_active) has_operator_fence_ = false;
  if (is_active && voters.view(node_.responded_within(node_.timeout)) == view &&
      node_.has_common_view())
    voters.agree();
  node_.is_settled = is_active && !node_.is_merging() && voters.all_members([](const Voter& voter) {
    return voter.is_present() || voter.presence() == Presence::unknown;
  });

  observers_.notify_verdict();
  observers_.notify_deadline(actors_.on_deadline);
  observers_.notify_report();
  detector_.send_heartbeats();
  continue_admissions();
  request_tick();
}

void SplitBrainResolver::obey_fences(const Voter& sender, const Heartbeat& message) {
  for (const Heartbeat::Fence& fence : message.fences) {
    if (fence.process == node_.voters.self_key() && fence.term >= node_.voters.term()) {
      node_.voters.set_term(fence.term + 1);
      give_way();
    } else if (sender.is_member() && message.state == ResolverState::active) {
      Voter* const other = node_.voters.find(fence.process);
      if (other != nullptr && other->is_member() && fence.term >= other->latest.term &&
          (other->has_resolver || !other->is_present())) {
        other->standing = Voter::Standing::fenced;
        other->is_missed_by_gossip = other->is_present();
      }
    }
  }
}

void SplitBrainResolver::fence_absent_members() {
  for (Voter& absent : node_.voters) {
    if (!absent.is_member() || absent.is_present()) continue;
    // Gossip can mistake the leave of the previous process at an address for that of this one.
    if (absent.presence() == Presence::left &&
        (!absent.has_resolver || node_.now - absent.answered >= 2 * node_.interval)) {
      absent.standing = Voter::Standing::gone;
      continue;
    }
    if (node_.state == ResolverState::joining || !node_.is_silent(absent.key)) continue;
    if (!arbitration_->may_fence(absent)) continue;
    const auto is_recent = node_.responded_within(node_.interval / 2);
    const auto confirms = [&](const Voter& observer) {
      if (!observer.has_resolver) return is_recent(observer) && observer.is_present();
      return is_recent(observer) && std::ranges::count(observer.response.silent, absent.key) != 0;
    };
    if (node_.wins(confirms)) absent.standing = Voter::Standing::fenced;
  }
}

void SplitBrainResolver::try_to_activate() {
  GOAKT_ASSERT(!node_.is_active());
  if (!has_started_ || node_.is_merging()) return;
  if (node_.state == ResolverState::paused) {
    if (!node_.is_whole() && !arbitration_->is_with_arbiter()) return;
  } else if (node_.meets_active()) {
    // A node without actors joins active members, and adopts their view.
    if (arbitration_->is_excluded() ||
        !node_.voters.adopt_view(node_.responded_within(node_.timeout)) || !node_.has_common_view())
      return;
  } else if (!arbitration_->may_found_cluster(has_operator_fence_)) {
    return;
  }
  set_state(ResolverState::active);
}

void SplitBrainResolver::give_way() {
  node_.expect_merge();
  if (node_.state != ResolverState::joining) set_state(ResolverState::down);
  GOAKT_ASSERT(!has_actors(node_.state));
}

void SplitBrainResolver::set_state(ResolverState state) {
  const ResolverState before = node_.state.exchange(state);
  if (before == state) return;
  GOAKT_ASSERT(is_resolver_transition(before, state));
  // While the map merges, it may lack the names of the actors that other members run.
  GOAKT_ASSERT(state != ResolverState::active || (has_started_ && !node_.is_merging()));
  state_since_ = node_.now;
  node_.is_settled = false;
  detector_.request_round();
  if (state == ResolverState::down) ++node_.downs;
  observers_.notify_verdict();
  observers_.notify_deadline(actors_.on_deadline);
  strand_->output(std::bind_front(actors_.on_state, node_.status()));
}

void SplitBrainResolver::continue_admissions() {
  using MapState = NameAdmissions::MapState;
  if (admissions_.empty()) return;
  if (!node_.is_active())
    admissions_.refuse_all(not_active(node_.status(), options_.name_of));
  else if (node_.is_merging())
    admissions_.proceed(node_.now, MapState::merging);
  else
    admissions_.proceed(node_.now, is_settled() ? MapState::settled : MapState::lacks_member);
}

void SplitBrainResolver::request_tick() {
  if (!request_tick_) return;
  // In a calm cluster, time alone causes nothing but heartbeats within half an interval. No
  // decision about a member that is present is due until it has been silent for two intervals.
  const bool is_calm = is_settled() && admissions_.empty() &&
                       node_.voters.all_members(&Voter::is_present) &&
                       node_.voters.all_members(node_.responded_within(node_.interval * 5 / 4));
  const TimePoint due = std::clamp(detector_.next_heartbeats(), node_.now,
                                   node_.now + (is_calm ? node_.interval / 2 : tick_interval()));
  if (due >= next_tick_) return;
  next_tick_ = due;
  strand_->output(std::bind_front(request_tick_, due - node_.now));
}

}  // namespace goakt::cluster
