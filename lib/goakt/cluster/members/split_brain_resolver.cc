#include "goakt/cluster/members/split_brain_resolver.h"

#include "goakt/base/hash.h"

#include <algorithm>
#include <cstddef>
#include <utility>

namespace goakt::cluster {

namespace {

// Longer heartbeats travel through a connection.
constexpr std::size_t kMaxHeartbeatPacket = 1000;
// The distributed map has merged after this multiple of the timeout.
constexpr int kMergeTimeouts = 2;

Error not_active(const SplitBrainStatus& status, const NameOf& name_of) {
  return Error(ErrorCode::cluster_quorum, status.describe(name_of))
      .with_hint("goaktctl cluster status");
}

void readmit(Voter& voter, TimePoint now) {
  voter.standing = Voter::Standing::member;
  voter.is_returning = true;
  voter.contact = Voter::kNever;
  voter.known_since = voter.answered = now;
}

}  // namespace

std::uint64_t SplitBrainOptions::digest() const {
  return stable_hash(std::string(strategy.name()) + "/" + std::to_string(strategy.quorum) + "/" +
                     std::to_string(timeout.count()));
}

SplitBrainResolver::SplitBrainResolver(Clock& clock, SplitBrainOptions options,
                                       std::shared_ptr<Store> lease_store)
    : clock_(clock),
      options_(options),
      store_decides_(options.strategy.kind == SplitBrainStrategy::Kind::lease && !lease_store),
      state_(options.strategy.kind == SplitBrainStrategy::Kind::off ? ResolverState::off
                                                                    : ResolverState::joining),
      is_settled_(state_ == ResolverState::off),
      admissions_(*strand_, voters_,
                  {.patience = kMergeTimeouts * options.timeout,
                   .first_retry = tick_interval(),
                   .later_retry = interval_,
                   .max_asked_names = options.max_asked_names,
                   .name_of = options.name_of,
                   .ask = [this](const Voter& voter, const NameAdmissions::Claim& claim,
                                 bool is_repeated) { request(voter, is_repeated, &claim); }}),
      lease_(std::move(lease_store), options.timeout) {}

// --- Inputs ---

void SplitBrainResolver::on_verdict(OnVerdict observer) {
  const auto inside = strand_->enter();
  on_verdict_ = std::move(observer);
  last_inactive_ = inactive_members();
  was_settled_ = is_settled_;
  if (on_verdict_) on_verdict_(last_inactive_, was_settled_);
}

void SplitBrainResolver::open(MemberProcess self, Transport transport) {
  const auto inside = strand_->enter();
  transport_ = std::move(transport);
  voters_ = VoterTable(std::move(self));
  is_open_ = true;
  report_verdict();
}

void SplitBrainResolver::start(Actors actors) {
  const auto inside = strand_->enter();
  actors_ = std::move(actors);
  has_started_ = true;
  if (begin_input()) decide();
}

void SplitBrainResolver::leave() {
  const auto inside = strand_->enter();
  actors_ = {};
  if (!begin_input()) return;
  set_state(ResolverState::left);
  is_settled_ = false;
  send_heartbeats();
  continue_admissions();
}

void SplitBrainResolver::close() {
  const auto inside = strand_->enter();
  is_open_ = false;
  state_ = ResolverState::left;
  is_settled_ = false;
  report_verdict();
  continue_admissions();
}

void SplitBrainResolver::tick() {
  const auto inside = strand_->enter();
  if (!begin_input()) return;
  if (now_ >= next_tick_) next_tick_ = TimePoint::max();
  admissions_.forget_old_questions(now_);
  ask_arbiter();
  declare_lost_members();
  decide();
}

void SplitBrainResolver::on_tick_needed(std::function<void(Duration)> request) {
  const auto inside = strand_->enter();
  request_tick_ = std::move(request);
  if (begin_input()) request_tick();
}

void SplitBrainResolver::on_member(const MemberProcess& process, Presence presence,
                                   bool is_goaktd) {
  const auto inside = strand_->enter();
  Voter* const voter = begin_input() ? voters_.add(process, now_) : nullptr;
  if (voter == nullptr) return;
  // Only gossip can report that such a member was restarted with a clock that has gone back.
  if (process.birthdate != voter->process.birthdate && !(is_goaktd && voter->has_resolver))
    VoterTable::replace(*voter, process, now_);
  if (!is_goaktd) voter->has_resolver = false;
  const Presence before = voter->presence();
  voter->reported = presence;
  voter->reported_birthdate = process.birthdate;
  if (voter->presence() == before) return report_verdict();
  if (!voter->is_present()) {
    is_round_due_ = true;
  } else {
    if (before == Presence::failed) merging_until_ = now_ + kMergeTimeouts * options_.timeout;
    if (voter->has_resolver) {
      request(*voter, false);
    } else {
      voter->standing = Voter::Standing::member;
      voter->contact = now_;
    }
  }
  decide();
}

void SplitBrainResolver::on_message(std::string_view bytes) {
  const auto message = Heartbeat::decode(bytes);
  const auto inside = strand_->enter();
  if (!message || !is_open_ || message->sender.id == voters_.self().id) return;
  if (!begin_input()) {
    if (!message->is_response)
      send(message->sender, {.is_response = true,
                             .is_reliable = message->is_reliable,
                             .sender = voters_.self(),
                             .receiver = message->sender.key(),
                             .sent = now_,
                             .state = state_,
                             .request_sent = message->sent,
                             .options = digest_});
    return;
  }
  if (message->is_response &&
      (message->receiver != voters_.self_key() || message->request_sent > now_))
    return;
  Voter* const voter = voters_.add(message->sender, now_);
  if (voter == nullptr) return;
  if (voter->process.birthdate != message->sender.birthdate) {
    // It is a late message of an earlier process, unless the clock of that machine has gone back.
    if (!message->is_response || message->request_sent <= voter->known_since) return;
    VoterTable::replace(*voter, message->sender, now_);
  }
  const bool is_new = voter->latest.sent == Voter::kNever;
  if (message->sent >= voter->latest.sent) take_state(*voter, *message);
  if (is_new && store_decides_ && has_actors(message->state) && has_actors(state_))
    meet_other_cluster(*voter);
  if (message->is_response) {
    // Only the response to a later request proves that the process has outlived the refusal.
    if (voter->is_refused() && voter->has_resolver && message->request_sent > voter->refusal.time)
      retract_refusal(*voter);
    on_response(*voter, *message);
  } else {
    on_request(*voter, *message);
    if (is_new || voter->is_refused()) request(*voter, message->is_reliable);
  }
  decide();
}

void SplitBrainResolver::on_connected(ProcessKey process, TimePoint sent) {
  const auto inside = strand_->enter();
  Voter* const voter = begin_input() ? voters_.find(process) : nullptr;
  if (voter == nullptr || !voter->is_present()) return;
  // A firewall may have refused an earlier connection.
  voter->standing = Voter::Standing::member;
  voter->contact = std::max(voter->contact, sent);
  decide();
}

void SplitBrainResolver::on_refused(ProcessKey process) {
  const auto inside = strand_->enter();
  Voter* const voter = begin_input() ? voters_.find(process) : nullptr;
  if (voter == nullptr || voter->is_refused()) return;
  voter->standing = voter->is_member() ? Voter::Standing::refused : Voter::Standing::gone;
  voter->refusal = {.time = now_};
  decide();
}

void SplitBrainResolver::retract_refusal(Voter& voter) {
  if (voter.refusal.has_freed_names) give_way();
  readmit(voter, now_);
}

void SplitBrainResolver::give_way() {
  merging_until_ = now_ + kMergeTimeouts * options_.timeout;
  if (state_ != ResolverState::joining) set_state(ResolverState::down);
}

std::vector<std::string> SplitBrainResolver::down_unreachable(const VoterTable::Filter& is_dead) {
  const auto inside = strand_->enter();
  if (!begin_input()) return {};
  std::vector<std::string> ids = current_status().unreachable;
  for (const Voter& voter : voters_)
    if (is_dead && std::ranges::count(ids, voter.process.id) != 0 && !is_dead(voter)) return {};
  for (Voter& voter : voters_)
    if (std::find(ids.begin(), ids.end(), voter.process.id) != ids.end())
      voter.standing = Voter::Standing::fenced;
  if (!ids.empty() && state_ != ResolverState::joining) has_operator_fence_ = true;
  decide();
  return ids;
}

SplitBrainStatus SplitBrainResolver::status() {
  const auto inside = strand_->enter();
  return current_status();
}

std::set<std::string> SplitBrainResolver::responders(Duration within) {
  const auto inside = strand_->enter();
  const TimePoint limit = clock_.now() - within;
  std::set<std::string> ids;
  for (const Voter& voter : voters_)
    if (voter.has_resolver && voter.contact > limit) ids.insert(voter.process.id);
  return ids;
}

Status SplitBrainResolver::check() {
  if (state_ == ResolverState::active || state_ == ResolverState::off) return {};
  return unexpected(not_active(status(), options_.name_of));
}

SplitBrainStatus SplitBrainResolver::current_status() {
  SplitBrainStatus result{.state = state_, .downs = downs_};
  result.inactive = inactive_members();
  for (const Voter& voter : voters_) {
    if (!voter.is_member()) continue;
    if (std::max(voter.contact, voter.known_since) <= now_ - options_.timeout)
      result.unreachable.push_back(voter.process.id);
    if (voter.latest.options != 0 && voter.latest.options != digest_)
      result.misconfigured.push_back(voter.process.id);
  }
  std::sort(result.unreachable.begin(), result.unreachable.end());
  return result;
}

// The list is empty in a healthy cluster, so that it costs no allocation.
std::vector<std::string> SplitBrainResolver::inactive_members() const {
  std::vector<std::string> ids;
  if (state_ != ResolverState::active && state_ != ResolverState::off)
    ids.push_back(voters_.self().id);
  for (const Voter& voter : voters_)
    if (voter.has_resolver && voter.reported == Presence::present &&
        (!voter.is_member() || voter.latest.state != ResolverState::active))
      ids.push_back(voter.process.id);
  return ids;
}

void SplitBrainResolver::report_verdict() {
  if (!on_verdict_) return;
  std::vector<std::string> inactive = inactive_members();
  if (inactive == last_inactive_ && is_settled_ == was_settled_) return;
  last_inactive_ = std::move(inactive);
  was_settled_ = is_settled_;
  on_verdict_(last_inactive_, was_settled_);
}

// --- Decisions ---

bool SplitBrainResolver::begin_input() {
  now_ = clock_.now();
  if (!is_open_ || state_ == ResolverState::off || state_ == ResolverState::left) return false;
  has_lease_ = now_ < end_of_lease();
  // This precedes the input, because a response must not hide that the previous ones have expired.
  if (state_ == ResolverState::active && !has_support()) set_state(ResolverState::paused);
  return true;
}

void SplitBrainResolver::decide() {
  if (has_actors(state_) && is_excluded()) give_way();
  fence_absent_members();
  if (state_ != ResolverState::active) try_to_activate();
  if (awaits_arbiter()) state_since_ = now_;
  if (state_ == ResolverState::paused && now_ - state_since_ >= options_.stable_after &&
      !has_support())
    set_state(ResolverState::down);
  if (options_.strategy.kind == SplitBrainStrategy::Kind::lease && !store_decides_)
    request_etcd_lease();

  const std::uint64_t view = voters_.view([](const Voter&) { return true; });
  // While first responses are missing, further changes follow.
  if (std::exchange(view_, view) != view && voters_.all_members(&Voter::counts))
    is_round_due_ = true;
  const bool is_active = state_ == ResolverState::active;
  if (is_active) has_operator_fence_ = false;
  if (is_active && voters_.view(responded_within(options_.timeout)) == view && has_common_view())
    voters_.agree(options_.strategy);
  is_settled_ = is_active && now_ >= merging_until_ && voters_.all_members([](const Voter& voter) {
    return voter.is_present() || voter.presence() == Presence::unknown;
  });
  report_verdict();
  report_deadline();
  notify_if_report_changed();
  send_heartbeats();
  continue_admissions();
  request_tick();
}

// Returns true if time alone causes nothing but heartbeats within half an interval. No decision
// about a member that is present is due until it has been silent for two intervals.
bool SplitBrainResolver::is_calm() const {
  return is_settled_ && admissions_.empty() && voters_.all_members(&Voter::is_present) &&
         voters_.all_members(responded_within(interval_ * 5 / 4));
}

void SplitBrainResolver::request_tick() {
  if (!request_tick_) return;
  const TimePoint heartbeats = last_round_ + (has_repeated_ ? interval_ : interval_ / 2);
  const TimePoint due =
      std::clamp(heartbeats, now_, now_ + (is_calm() ? interval_ / 2 : tick_interval()));
  if (due >= next_tick_) return;
  next_tick_ = due;
  strand_->output(std::bind_front(request_tick_, due - now_));
}

VoterTable::Filter SplitBrainResolver::responded_within(Duration time) const {
  return [limit = now_ - time](const Voter& voter) { return voter.contact > limit; };
}

bool SplitBrainResolver::has_support_at(TimePoint time, bool has_lease) const {
  const auto responds = responded_within(options_.timeout - (time - now_));
  return voters_.all_members([&](const Voter& v) { return !v.counts() || responds(v); }) ||
         voters_.wins(options_.strategy, has_lease, responds);
}

TimePoint SplitBrainResolver::end_of_support() {
  const TimePoint lease_end = end_of_lease();
  std::vector<TimePoint> expiries{std::max(lease_end, now_)};
  for (const Voter& voter : voters_)
    if (voter.counts()) expiries.push_back(std::max(voter.contact + options_.timeout, now_));
  std::sort(expiries.begin(), expiries.end());
  // No strategy lets a side win by losing a member.
  const auto end = std::partition_point(expiries.begin(), expiries.end(), [&](TimePoint time) {
    return has_support_at(time, time < lease_end);
  });
  return end == expiries.end() ? TimePoint::max() : *end;
}

void SplitBrainResolver::report_deadline() {
  if (!actors_.on_deadline || state_ == ResolverState::joining) return;
  const TimePoint deadline = state_ == ResolverState::active ? end_of_support() : TimePoint::min();
  if (std::exchange(deadline_, deadline) != deadline)
    strand_->output(std::bind_front(actors_.on_deadline, deadline));
}

bool SplitBrainResolver::has_common_view() const {
  const auto responds = responded_within(options_.timeout);
  const std::uint64_t view = voters_.view(responds);
  return voters_.all_members([&](const Voter& voter) {
    return !responds(voter) ||
           (voter.is_present() && (!voter.has_resolver || voter.latest.view == view));
  });
}

bool SplitBrainResolver::is_whole() const {
  const auto responds = responded_within(options_.timeout);
  return voters_.all_members(
      [&](const Voter& voter) { return responds(voter) && voter.is_present(); });
}

bool SplitBrainResolver::meets_active() const {
  const auto responds = responded_within(options_.timeout);
  return !voters_.all_members([&](const Voter& voter) {
    return !responds(voter) || voter.latest.state != ResolverState::active;
  });
}

bool SplitBrainResolver::is_silent(ProcessKey process) {
  const Voter* const voter = voters_.find(process);
  // Half of the additional interval is for the age of the reports that confirm this. The other half
  // is for the member to notice it.
  return voter == nullptr || now_ - voter->answered >= options_.timeout + interval_;
}

void SplitBrainResolver::fence_absent_members() {
  for (Voter& absent : voters_) {
    if (absent.is_refused() && !absent.is_present()) absent.refusal.has_freed_names = true;
    if (!absent.is_member() || absent.is_present()) continue;
    // Gossip can mistake the leave of the previous process at an address for that of this one.
    if (absent.presence() == Presence::left &&
        (!absent.has_resolver || now_ - absent.answered >= 2 * interval_)) {
      absent.standing = Voter::Standing::gone;
      continue;
    }
    if (state_ == ResolverState::joining || !is_silent(absent.key)) continue;
    // A member that is still listed could become the arbiter later, and continue.
    if (store_decides_ && !is_unlisted(absent.key)) continue;
    const auto is_recent = responded_within(interval_ / 2);
    const auto confirms = [&](const Voter& observer) {
      const auto& silent = observer.response.silent;
      if (!observer.has_resolver) return is_recent(observer) && observer.is_present();
      return is_recent(observer) && std::count(silent.begin(), silent.end(), absent.key) != 0;
    };
    if (voters_.wins(options_.strategy, has_lease_, confirms))
      absent.standing = Voter::Standing::fenced;
  }
}

void SplitBrainResolver::try_to_activate() {
  if (!has_started_ || now_ < merging_until_) return;
  const auto responds = responded_within(options_.timeout);
  if (state_ == ResolverState::paused) {
    if (is_whole() || is_with_arbiter()) set_state(ResolverState::active);
    return;
  }
  // A node without actors joins active members, and adopts their view.
  if (meets_active()) {
    if (is_excluded() || !voters_.adopt_view(responds) || !has_common_view()) return;
  } else if (store_decides_) {
    if (!may_found_cluster()) return;
  } else if (!is_whole()) {
    return;
  } else if (state_ == ResolverState::joining) {
    const auto others = std::count_if(voters_.begin(), voters_.end(), std::mem_fn(&Voter::counts));
    if (!has_common_view() || static_cast<std::size_t>(others) + 1 < options_.strategy.quorum)
      return;
  } else if (!has_operator_fence_) {
    // While this node was fenced, a member may have joined or returned that has won since.
    const std::uint64_t view = voters_.view(responds);
    if (!voters_.all_members([view](const Voter& voter) {
          return !voter.has_resolver || voter.latest.state == ResolverState::joining ||
                 voter.latest.view == view;
        }))
      return;
  }
  set_state(ResolverState::active);
}

void SplitBrainResolver::set_state(ResolverState state) {
  if (state_.exchange(state) == state) return;
  state_since_ = now_;
  is_settled_ = false;
  is_round_due_ = true;
  if (state == ResolverState::down) ++downs_;
  report_verdict();
  report_deadline();
  strand_->output([on_state = actors_.on_state, changed = current_status()] { on_state(changed); });
}

// --- Heartbeats ---

Heartbeat SplitBrainResolver::heartbeat_for(const Voter& voter) {
  Heartbeat message{.sender = voters_.self(),
                    .receiver = voter.key,
                    .sent = now_,
                    .term = voters_.term(),
                    .state = state_,
                    .view = view_,
                    .options = digest_};
  for (const Voter& other : voters_)
    if (other.standing == Voter::Standing::fenced ||
        (&other == &voter && other.standing == Voter::Standing::gone))
      message.fences.push_back({other.key, other.latest.term});
  return message;
}

void SplitBrainResolver::send(const MemberProcess& to, const Heartbeat& message) {
  strand_->output([this, to, key = message.receiver, bytes = message.encode(),
                   is_reliable = message.is_reliable] {
    if (is_reliable || bytes.size() > kMaxHeartbeatPacket)
      transport_.send_reliably(to, bytes, [this, key] { on_refused(key); });
    else
      transport_.send_packet(to.address, bytes);
  });
}

void SplitBrainResolver::request(const Voter& voter, bool is_reliable,
                                 const NameAdmissions::Claim* question) {
  Heartbeat message = heartbeat_for(voter);
  message.is_reliable = is_reliable;
  if (question != nullptr) {
    message.name = question->name;
    message.name_version = question->version;
  }
  for (const Voter& other : voters_)
    if (other.is_member() && (!other.is_present() || is_missed_by_arbiter(other)))
      message.silent.push_back(other.key);
  send(voter.process, message);
}

void SplitBrainResolver::probe(const Voter& voter, bool is_repeated) {
  // The repetition uses the other port, in case only one is closed.
  strand_->output([this, address = is_repeated ? voter.process.address : voter.process.id,
                   process = voter.key, sent = now_] {
    transport_.connect(address, [this, process, sent] { on_connected(process, sent); });
  });
}

void SplitBrainResolver::send_heartbeats() {
  const bool is_round = std::exchange(is_round_due_, false) || last_round_ <= now_ - interval_;
  if (!is_round && (has_repeated_ || last_round_ > now_ - interval_ / 2)) return;
  has_repeated_ = !is_round;
  if (is_round) last_round_ = now_;
  for (const Voter& voter : voters_) {
    if (voter.reported == Presence::present) {
      if (!is_round && voter.contact >= last_round_) continue;
      if (!voter.has_resolver) probe(voter, !is_round);
      // The repetition uses a connection, in case the network drops packets only or the process has
      // ended.
      if (voter.has_resolver || !is_round) request(voter, !is_round);
    } else if (voter.is_member() && is_round) {
      // A connection also shows whether the process has ended.
      request(voter, true);
    }
  }
  if (!is_round) repair_gossip();
}

// Gossip reaches a member only with high probability, and repairs a miss after up to 30 seconds.
// Joins and singletons would wait for that, because they need a common view.
void SplitBrainResolver::repair_gossip() {
  // While a member is absent, views differ for that reason. Otherwise, one exchange suffices.
  bool compares_views = voters_.all_members(&Voter::is_present);
  for (const Voter& voter : voters_) {
    if (!voter.is_member() || voter.contact < last_round_) continue;
    const bool disagrees = compares_views && voter.has_resolver && voter.latest.view != view_;
    if (voter.is_present() && !disagrees) continue;
    compares_views = false;
    strand_->output([this, address = voter.process.address] { transport_.join(address); });
  }
}

void SplitBrainResolver::take_state(Voter& voter, const Heartbeat& message) {
  if (!voter.is_member() && message.term > voter.latest.term) readmit(voter, now_);
  voter.latest = message;
  if (message.state == ResolverState::left) voter.standing = Voter::Standing::gone;
  if (message.state == ResolverState::off) voter.has_resolver = false;
  for (const Heartbeat::Fence& fence : message.fences) {
    if (fence.process == voters_.self_key() && fence.term >= voters_.term()) {
      voters_.set_term(fence.term + 1);
      give_way();
    } else if (voter.is_member() && message.state == ResolverState::active) {
      Voter* const other = voters_.find(fence.process);
      if (other != nullptr && other->is_member() && fence.term >= other->latest.term &&
          (other->has_resolver || !other->is_present())) {
        other->standing = Voter::Standing::fenced;
        // If most members are lost, gossip may have told only these of the arbiter's declaration.
        if (store_decides_ && other->is_present() && is_silent(other->key))
          strand_->output(std::bind_front(transport_.declare_dead, other->process));
      }
    }
  }
}

void SplitBrainResolver::on_request(Voter& voter, const Heartbeat& message) {
  // The response to any other member has a fence, and does not count there.
  if (voter.is_member() || voter.is_refused()) voter.answered = now_;
  Heartbeat response = heartbeat_for(voter);
  response.is_response = true;
  response.is_reliable = message.is_reliable;
  response.request_sent = message.sent;
  // A member that was fenced counts votes among members that may have been replaced since.
  response.is_vote = voter.is_member() && !voter.is_returning;
  response.has_lease = has_lease_;
  for (const ProcessKey process : message.silent)
    if (process != voters_.self_key() && is_silent(process)) response.silent.push_back(process);
  // A member whose question has no answer repeats it, and does not claim the name meanwhile.
  // The note precedes the answer, so that a claim which the answer misses finds it.
  if (!message.name.empty() && admissions_.note_question(now_, message.name)) {
    response.name = message.name;
    response.name_use = actors_.use_of(message.name, message.name_version);
  }
  send(voter.process, response);
}

void SplitBrainResolver::on_response(Voter& voter, const Heartbeat& message) {
  for (const Heartbeat::Fence& fence : message.fences)
    if (fence.process == voters_.self_key()) return;
  if (!message.name.empty()) admissions_.on_answer(voter, message, view_);
  if (message.request_sent < voter.contact) return;
  // A heal delivers old responses. Their sender would begin to count as a member that is missing.
  if (voter.is_returning && !voter.counts() && message.request_sent < voter.known_since) return;
  voter.contact = message.request_sent;
  voter.response = message;
}

// --- Admission of names ---

void SplitBrainResolver::admit(const std::string& name, Version version, bool asks_all, Done done) {
  if (state_ == ResolverState::off || (!asks_all && admits_at_once())) return done({});
  const auto inside = strand_->enter();
  begin_input();
  admissions_.add(now_, {name, version, asks_all, std::move(done)});
  continue_admissions();
  request_tick();
}

void SplitBrainResolver::continue_admissions() {
  using MapState = NameAdmissions::MapState;
  if (admissions_.empty()) return;
  if (state_ != ResolverState::active)
    admissions_.refuse_all(not_active(current_status(), options_.name_of));
  else if (now_ < merging_until_)
    admissions_.proceed(now_, MapState::merging);
  else
    admissions_.proceed(now_, is_settled() ? MapState::settled : MapState::lacks_member);
}

}  // namespace goakt::cluster
