#include "goakt/cluster/placement/io/relocator.h"

#include "goakt/base/names.h"
#include "goakt/cluster/go/go_records.h"
#include "goakt/cluster/go/go_requests.h"
#include "goakt/cluster/placement/eager_grains.h"
#include "goakt/cluster/placement/ended_sessions.h"
#include "goakt/cluster/store/keys.h"
#include "goakt/cluster/store/owner_label.h"
#include "goakt/cluster/store/scan.h"
#include "goakt/cluster/stored/stored_actors.h"
#include "goakt/cluster/timing.h"

#include <algorithm>
#include <utility>

namespace goakt::cluster {

Relocator::Relocator(std::shared_ptr<ReconcileLoop> loop, Store& store, wire::RpcClient& peers,
                     PlacementService& placement, RelocatorOptions options)
    : loop_(std::move(loop)),
      strand_(loop_->strand()),
      store_(store),
      peers_(peers),
      placement_(placement),
      options_(std::move(options)),
      reporter_(*strand_, peers_, *options_.singletons, options_.log),
      recovery_(store_, store_.partitioning(), *options_.singletons,
                std::bind_front(&Relocator::report_loss, this)),
      grains_(store_, std::bind_front(&Relocator::possible_owners, this),
              [this](const GrainId& id) {
                options_.missing_grains->add(id, MissingGrains::Cause::owner_gone, strand_->now());
              }),
      looked_at_(strand_->now()) {
  strand_->after(kBusyRelocatorInterval, [this] { loop_->add(input_); });
  options_.singletons->set_listener(
      [this] { strand_->after(Duration::zero(), [this] { reporter_.update(options_.view()); }); });
  // A drain waits for the first attempts, so these do not wait for a step that reads the store.
  options_.missing_grains->set_listener([this] {
    strand_->after(Duration::zero(), [this] {
      start_missing_grains();
      if (options_.missing_grains->next_due() < next_step_) loop_->wake(input_, strand_->now());
    });
  });
}

Relocator::~Relocator() {
  close();
}

void Relocator::wake() {
  strand_->after(Duration::zero(), [this] {
    reporter_.update(options_.view());
    have_members_changed_ = true;
    loop_->wake(input_, strand_->now());
  });
}

void Relocator::close() {
  options_.singletons->set_listener(nullptr);
  options_.missing_grains->close();
  strand_->close();
}

RelocatorStatus Relocator::status(std::size_t examples) const {
  RelocatorStatus status;
  strand_->access([&] {
    if (!is_coordinator()) return;
    status = {.waiting = relocation_.missing_count(),
              .examples = relocation_.first_missing(examples, strand_->now()),
              .error = look_error_};
    const std::vector<NodeAddress> present = present_nodes();
    for (const StoreEntry& session : sessions_)
      if (const NodeAddress node(session.value); std::ranges::count(present, node) == 0)
        status.absent.push_back(name_of(node));
    // A restart that is too quick to be taken for a failure causes no step, so `view_` may lack it.
    const ClusterView view = options_.view();
    for (const StoreEntry& session : find_ended_sessions(sessions_, view))
      if (const Member* const member = view.find(NodeAddress(session.value)))
        status.restarted.push_back(member->name);
  });
  for (const MissingGrains::Grain& grain : options_.missing_grains->list()) {
    if (grain.failures == 0) continue;
    ++status.waiting;
    if (status.examples.size() < examples)
      status.examples.push_back({grain.id.text(), grain.reason});
  }
  return status;
}

coro::Task<TimePoint> Relocator::take_turn() {
  start_missing_grains();
  const Duration interval = co_await step();
  const TimePoint now = strand_->now();
  // Grains that are due at nearly the same time share a step.
  next_step_ = std::min(
      now + interval, std::max(options_.missing_grains->next_due(), now + kBusyRelocatorInterval));
  co_return next_step_;
}

coro::Task<Duration> Relocator::step() {
  view_ = options_.view();
  reporter_.update(view_);
  // A session may have begun and ended since the last look.
  if (std::exchange(have_members_changed_, false)) note_change();
  take_responses();
  const bool was_coordinator = is_coordinator();
  delay_ = find_delay();
  if (!delay_ || was_coordinator != is_coordinator()) {
    job_stop_.request_stop();
    relocation_.clear();
    grains_.suspect_all();
    note_change();
    ended_at_ = looked_at_ = strand_->now();
  }
  if (!view_.is_settled()) {
    note_change();
    co_return kUnsettledRelocatorInterval;
  }
  if (!delay_) {
    options_.departed_go_nodes->forget_departed(present_nodes());
    co_return kIdleRelocatorInterval;
  }
  const Status looked = co_await look();
  look_error_ = looked ? std::string() : looked.error().message();
  if (!looked) co_return kBusyRelocatorInterval;
  if (is_coordinator() && read_at_ && options_.stored != nullptr) strand_->start(offer_stored());
  co_await start_missing();
  report();
  const bool awaits_expiry = !find_ended_sessions(sessions_, view_).empty();
  const bool is_busy = (is_coordinator() && (relocation_.is_busy() || awaits_expiry)) ||
                       relocation_.is_due() || relocation_.has_backlog();
  const TimePoint now = strand_->now();
  co_return std::min(now + (is_busy ? kBusyRelocatorInterval : kIdleRelocatorInterval),
                     std::max(next_look(), next_read())) -
      now;
}

// -- The members

std::optional<Duration> Relocator::find_delay() const {
  const std::optional<Duration> delay = standby_delay(view_);
  if (!view_.has_quorum() || (options_.trusts_gossip && delay != Duration::zero()))
    return std::nullopt;
  return delay;
}

std::vector<NodeAddress> Relocator::present_nodes() const {
  std::vector<NodeAddress> present;
  for (const Member& member : view_.present()) present.push_back(member.address());
  return present;
}

// A member leaves `present_` only in a settled view, but one that has just joined is not there yet.
std::vector<NodeAddress> Relocator::possible_owners() const {
  std::vector<NodeAddress> owners = present_;
  const ClusterView view = options_.view();
  for (const Member& member : view.present()) owners.push_back(member.address());
  return owners;
}

bool Relocator::is_self(const NodeAddress& node) const {
  return std::ranges::any_of(view_.members(), [&](const Member& member) {
    return member.is_self && member.address() == node;
  });
}

bool Relocator::claims_names(const NodeAddress& node) const {
  return std::ranges::any_of(view_.members(), [&](const Member& member) {
    return member.abilities.claims_names && member.address() == node;
  });
}

std::vector<NodeAddress> Relocator::present_go_nodes() const {
  std::vector<NodeAddress> nodes = present_nodes();
  std::erase_if(nodes, std::bind_front(&Relocator::claims_names, this));
  return nodes;
}

MemberId Relocator::id_of(const NodeAddress& node) const {
  const auto member = std::ranges::find(view_.members(), node, &Member::address);
  return member == view_.members().end() ? MemberId(node.text()) : member->id;
}

// -- Finding the missing actors

void Relocator::note_change() {
  changed_at_ = strand_->now();
  read_at_.reset();
}

TimePoint Relocator::next_read() const {
  if (!read_at_) return changed_at_;
  // A list of many records would keep the members waiting for their next requests.
  if (relocation_.has_backlog()) return TimePoint::max();
  const Duration unchanged_for = *read_at_ - changed_at_;
  const auto doubling_up_to = [&](Duration longest) {
    return *read_at_ + read_interval(unchanged_for, longest);
  };
  if (relocation_.is_in_grace_period() || (is_coordinator() && grains_.is_in_grace_period()) ||
      options_.departed_go_nodes->is_waiting())
    return doubling_up_to(kGraceReadInterval);
  if (relocation_.has_missing()) return doubling_up_to(kRetryReadInterval);
  const Duration cost = kIdleTimePerRecord * (record_count_ + grain_count_);
  if (!is_coordinator() || unchanged_for >= kUnsettledTime)
    return *read_at_ + std::max(kIdleReadInterval, cost);
  // If no entries move and no session has ended, the last read has hardly missed a record.
  if (store_.partitioning().count == 0 && *read_at_ >= ended_at_ + kUnsettledTime)
    return std::max(doubling_up_to(kIdleReadInterval), *read_at_ + cost);
  return doubling_up_to(kIdleReadInterval);
}

TimePoint Relocator::next_look() const {
  if (!is_coordinator()) return looked_at_ + *delay_;
  // Responses end the wait more often than the sessions need to be read.
  return std::min(looked_at_ + kBusyRelocatorInterval, next_read());
}

coro::Task<Status> Relocator::look() {
  if (strand_->now() < next_look()) co_return Status();
  looked_at_ = strand_->now();
  GOAKT_CO_TRY(auto sessions, co_await store_.list(kSessionPrefix));
  if (options_.trusts_gossip) co_await end_sessions(sessions);
  if (sessions != sessions_ || present_nodes() != present_) note_change();
  set_sessions(std::move(sessions));
  present_ = present_nodes();
  if (strand_->now() < next_read()) co_return Status();
  co_return co_await read_records();
}

coro::Task<> Relocator::end_sessions(std::vector<StoreEntry>& sessions) {
  for (const StoreEntry& session : find_ended_sessions(sessions, view_)) {
    if (const auto removed = co_await store_.remove(session.key, session.version); !removed)
      continue;
    std::erase(sessions, session);
    note_change();
    options_.log.info("the names of a node are free, because it is no longer a member",
                      {{"node", name_of(NodeAddress(session.value))}});
  }
}

bool Relocator::set_sessions(std::vector<StoreEntry> sessions) {
  const bool has_ended =
      !std::ranges::includes(sessions, sessions_, {}, &StoreEntry::key, &StoreEntry::key);
  if (has_ended) ended_at_ = strand_->now();
  sessions_ = std::move(sessions);
  return has_ended;
}

coro::Task<Result<std::vector<StoreEntry>>> Relocator::list_actors() {
  std::vector<OwnerLabel> omitted;
  if (present_go_nodes().empty() && !options_.departed_go_nodes->has_sent_records())
    omitted = labels_of(sessions_in(sessions_));
  return scan_store(store_, std::string(kActorPrefix), std::move(omitted));
}

coro::Task<Status> Relocator::read_records() {
  // The copies that belong to open requests must remain. The first read after a change omits this
  // rare case, so that the usual relocation does not wait for it.
  if (read_at_ && open_requests_ == 0) GOAKT_CO_CHECK(co_await restore_record_copies(store_));
  if (!relocation_.is_busy()) recovery_.forget_old_losses();
  GOAKT_CO_CHECK(co_await recovery_.recover(view_));
  GOAKT_CO_TRY(auto records, co_await list_actors());
  GOAKT_CO_CHECK(co_await adopt_go_actors(records));
  GOAKT_CO_CHECK(co_await register_go_actors(records));
  // Again, because an owner's session may have begun after the first list.
  GOAKT_CO_TRY(auto sessions, co_await store_.list(kSessionPrefix));
  const bool lacks_records = set_sessions(std::move(sessions));
  const std::size_t were_missing = relocation_.missing_count();
  job_stop_.request_stop();
  const auto departed =
      relocation_.update(records, sessions_, present_, strand_->now(), options_.check_restart);
  const bool has_stalled = departed.empty() && relocation_.missing_count() == were_missing;
  if (is_coordinator()) {
    report_missing(departed);
    if (options_.activate_grain)
      grains_.update(sessions_in(sessions_), !present_go_nodes().empty());
  } else if (!has_stalled) {
    relocation_.postpone();
  }
  record_count_ = std::ssize(records);
  read_at_ = strand_->now();
  // Those of a session that has ended during the read may have been omitted.
  if (lacks_records) note_change();
  if (is_coordinator()) co_await remove_ended_controllers(records);
  co_return Status();
}

coro::Task<> Relocator::remove_ended_controllers(const std::vector<StoreEntry>& records) {
  std::vector<DepartedGoNodes::Change> removals;
  for (const StoreEntry& entry : records) {
    if (!names::is_controller(std::string_view(entry.key).substr(kActorPrefix.size()))) continue;
    const auto record = ActorRecord::decode(entry.value);
    if (record && record->owner.is_goaktd() &&
        relocation_.state_of(record->owner) == OwnerState::gone)
      removals.push_back({.key = entry.key, .version = entry.version});
  }
  // After an error, the next read finds them again.
  if (!removals.empty()) static_cast<void>(co_await write_changes(store_, std::move(removals)));
}

void Relocator::report_missing(const std::map<NodeAddress, std::size_t>& departed) {
  for (const auto& [node, count] : departed) {
    options_.log.info("the actors of a node that has left are being started on other nodes",
                      {{"node", name_of(node)}, {"actors", count}});
    options_.on_begun(id_of(node), count);
  }
}

coro::Task<Status> Relocator::adopt_go_actors(std::vector<StoreEntry>& records) {
  const bool has_go_leader = !claims_names(present_.front());
  if (has_go_leader) options_.departed_go_nodes->forget_departed(present_);
  const bool has_go_nodes = !present_go_nodes().empty();
  std::vector<StoreEntry> grains, with_grains;
  if (has_go_nodes) {
    GOAKT_CO_TRY(grains, co_await store_.list(kGrainPrefix));
    with_grains = grains;
    with_grains.insert(with_grains.end(), records.begin(), records.end());
  }
  auto changes = options_.departed_go_nodes->update(
      has_go_nodes ? with_grains : records, present_, strand_->now(),
      has_go_leader ? kGoLeaderTime : Duration::zero());
  if (!changes.empty()) {
    GOAKT_CO_CHECK(co_await write_changes(store_, std::move(changes)));
    GOAKT_CO_TRY(records, co_await list_actors());
    if (has_go_nodes) {
      GOAKT_CO_TRY(grains, co_await store_.list(kGrainPrefix));
    }
  }
  grain_count_ = std::ssize(grains);
  if (!grains.empty() && !is_activating_go_grains_)
    strand_->start(activate_go_grains(std::move(grains), present_go_nodes()));
  co_return Status();
}

coro::Task<> Relocator::activate_go_grains(std::vector<StoreEntry> grains,
                                           std::vector<NodeAddress> go_nodes) {
  is_activating_go_grains_ = true;
  const auto failures =
      co_await activate_eager_grains(peers_, std::move(grains), std::move(go_nodes));
  is_activating_go_grains_ = false;
  for (const auto& [id, reason] : failures)
    options_.log.warn("an eager grain of a node that has left could not be activated",
                      {{"actor", GrainId(id).text()}, {"reason", reason}});
}

coro::Task<Status> Relocator::register_go_actors(std::vector<StoreEntry>& records) {
  std::vector<coro::Pending<Result<std::vector<Address>>>> lists;
  for (const NodeAddress& node : present_go_nodes())
    lists.push_back(strand_->spawn(list_go_actors(peers_, node, kLoadQueryTimeout)));
  if (lists.empty()) co_return Status();
  // A node that does not respond is asked again with the next read.
  std::vector<Address> running;
  for (auto& list : lists)
    if (const auto actors = co_await list)
      running.insert(running.end(), actors->begin(), actors->end());
  auto changes = yield_to_go_actors(records, running);
  if (changes.empty()) co_return Status();
  GOAKT_CO_CHECK(co_await write_changes(store_, std::move(changes)));
  GOAKT_CO_TRY(records, co_await list_actors());
  co_return Status();
}

coro::Task<> Relocator::offer_stored() {
  const std::pair<TimePoint, std::uint64_t> cause(ended_at_, options_.stored->offer_requests());
  if (cause.second == 0 || cause == offered_for_ || std::exchange(is_offering_, true)) co_return;
  auto offering = strand_->call_posted<std::size_t>(std::bind_front(
      &StoredActors::offer, options_.stored, sessions_in(sessions_), relocation_.missing_names()));
  const Result<std::size_t> offered = co_await offering;
  is_offering_ = false;
  // After an error, the next step tries again.
  if (offered) offered_for_ = cause;
  if (!offered || *offered == 0) co_return;
  options_.log.info("stored actors are being started", {{"actors", *offered}});
  note_change();
  loop_->wake(input_, strand_->now());
}

// -- Starting them

coro::Task<> Relocator::start_missing() {
  if (!relocation_.is_due()) co_return;
  auto targets =
      co_await query_failover_targets(peers_, hosts_of(view_), kRelocationLoadQueryTimeout);
  // Without targets, the actors remain due.
  if (!targets->empty()) strand_->start(run_job(*std::move(targets)));
}

coro::Task<> Relocator::run_job(std::vector<Host> targets) {
  const auto inventory = [this, &targets](const MoveProgress&) { return take_inventory(targets); };
  const auto describe = [this](const std::string& name) {
    return StartJob::Item{relocation_.departed_node_of(name).text(),
                          relocation_.record_of(name).size()};
  };
  MoveJob job{.wishes = {}, .take_inventory = inventory, .proposed_rules = options_.rules()};
  job.starts =
      StartJob{describe, std::bind_front(&Relocator::send, this), peers_.max_batch_bytes()};
  job_stop_ = std::stop_source();
  PlanObserver& observer = *this;
  auto execution = execute(placement_, job, observer, job_stop_.get_token());
  co_await execution;
}

coro::Task<Result<Inventory>> Relocator::take_inventory(std::vector<Host> targets) {
  co_return relocation_.take_due(std::move(targets));
}

coro::Task<> Relocator::send(MoveBatch planned) {
  Relocation::Batch batch = relocation_.begin(planned.to, std::move(planned.names), strand_->now());
  ++open_requests_;
  auto request = claims_names(batch.target) ? send_batch(batch, planned.overrides_cordon)
                                            : send_one_by_one(batch);
  auto failures = co_await request;
  --open_requests_;
  responses_.push_back({std::move(batch), std::move(failures)});
  loop_->wake(input_, strand_->now());
}

coro::Task<std::vector<wire::NotRelocated>> Relocator::send_batch(const Relocation::Batch& batch,
                                                                  bool overrides_cordon) {
  wire::Relocate request{batch.departed.text(), batch.records};
  request.overrides_cordon = overrides_cordon;
  auto response = peers_.call(batch.target, request, kRelocationStartTimeout).on(*strand_);
  auto answer = co_await response;
  if (answer) co_return *std::move(answer);
  std::vector<wire::NotRelocated> failures;
  for (const std::string& name : batch.names) failures.push_back({name, answer.error().message()});
  co_return std::move(failures);
}

coro::Task<std::vector<wire::NotRelocated>> Relocator::send_one_by_one(
    const Relocation::Batch& batch) {
  std::vector<coro::Pending<Status>> starts;
  for (std::size_t i = 0; i < batch.names.size(); ++i)
    starts.push_back(strand_->spawn(relocate_to_go_node(
        store_, batch.names[i], batch.records[i],
        spawn_on_go_node(peers_, batch.target, batch.records[i],
                         /*may_run_elsewhere=*/true, kRelocationStartTimeout))));
  std::vector<wire::NotRelocated> failures;
  for (std::size_t i = 0; i < starts.size(); ++i) {
    auto& start = starts[i];
    const Status started = co_await start;
    if (started && options_.stored != nullptr)
      strand_->output(std::bind_front(&StoredActors::remove_soon, options_.stored, batch.names[i]));
    if (!started && !started.error().is(ErrorCode::actor_already_exists))
      failures.push_back({batch.names[i], started.error().message()});
  }
  co_return std::move(failures);
}

void Relocator::start_missing_grains() {
  for (MissingGrains::Attempt& attempt : options_.missing_grains->take_due(strand_->now()))
    strand_->start(start_grain(std::move(attempt)));
}

coro::Task<> Relocator::start_grain(MissingGrains::Attempt attempt) {
  if (!attempt.is_retry) attempt.store = options_.store_identity();
  const Status outcome = co_await activate(attempt);
  options_.missing_grains->finish(std::move(attempt), outcome, strand_->now());
}

coro::Task<Status> Relocator::activate(const MissingGrains::Attempt& attempt) {
  if (attempt.is_retry) {
    // More would make the claims and lookups behind them time out.
    constexpr std::size_t kReadsAtOnce = 256;
    coro::Signal& turn = grain_reads_ended_;
    while (open_grain_reads_ == kReadsAtOnce) co_await turn;
    ++open_grain_reads_;
    Result<bool> is_missing = co_await is_still_missing(attempt);
    if (--open_grain_reads_ == 0) grain_reads_ended_.notify(*strand_);
    if (!is_missing) co_return unexpected(std::move(is_missing).error());
    if (!*is_missing) co_return Status();
  }
  auto response = strand_->call<void>(std::bind_front(options_.activate_grain, attempt.id));
  co_return co_await response;
}

coro::Task<Result<bool>> Relocator::is_still_missing(const MissingGrains::Attempt& attempt) {
  GOAKT_CO_TRY(const auto entry, co_await store_.get(actor_key(attempt.id.path())));
  if (!entry && !attempt.store.empty()) {
    // Nobody has removed a record that was lost together with its store.
    const std::string key(kStoreIdentityKey);
    GOAKT_CO_TRY(const auto identity, co_await store_.get(key));
    co_return !identity || identity->value != attempt.store;
  }
  const auto record = entry ? ActorRecord::decode(entry->value) : std::nullopt;
  if (!record || !record->owner.is_goaktd()) co_return false;
  GOAKT_CO_TRY(const bool has_ended, co_await has_session_ended(store_, record->owner));
  // A claim alone proves little, because the start may still fail. But a grain that is too busy to
  // respond is left to its new node. A record of this node may be the one that is being released.
  if (!has_ended) co_return !attempt.follows_timeout || is_self(record->owner.node);
  GOAKT_CO_CHECK(options_.check_restart(*record));
  co_return true;
}

void Relocator::take_responses() {
  for (const auto& [batch, failures] : std::exchange(responses_, {})) {
    const MemberId target = id_of(batch.target);
    for (const std::string& name : relocation_.finish(batch, failures, strand_->now()))
      options_.on_relocated(name, target);
  }
}

void Relocator::report() {
  for (const auto& [departed, failures] : relocation_.take_failures()) {
    if (!is_coordinator()) break;
    options_.on_failed(failures.size());
    for (const auto& [name, reason] : failures)
      options_.log.warn("an actor of a node that has left could not be started",
                        {{"node", name_of(departed)}, {"actor", name}, {"reason", reason}});
  }
  for (Relocation::Summary& summary : relocation_.take_summaries()) {
    if (!is_coordinator() && summary.relocated == 0) continue;
    const MemberId departed = id_of(summary.departed);
    summary.lost_partitions = recovery_.recently_lost();
    const bool is_complete = summary.failures.empty() && summary.lost_partitions == 0;
    options_.log.log(is_complete ? LogLevel::info : LogLevel::warn, "relocation finished",
                     {{"node", name_of(summary.departed)},
                      {"relocated", summary.relocated},
                      {"failed", summary.failures.size()},
                      {"lostPartitions", summary.lost_partitions}});
    options_.on_finished(departed, summary);
  }
}

void Relocator::report_loss(std::size_t partitions) {
  options_.log.error(
      "partitions of the map have lost all copies; actors of failed nodes may not restart",
      {{"lost", partitions}, {"partitions", store_.partitioning().count}});
  options_.on_partitions_lost(partitions);
}

}  // namespace goakt::cluster
