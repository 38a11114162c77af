#include "goakt/node/declarations/declared_actors.h"

#include "goakt/actor/lookup.h"
#include "goakt/actor/ports/local_actors.h"
#include "goakt/base/async/block_on.h"
#include "goakt/base/backoff.h"
#include "goakt/cluster/placement/io/relocation_service.h"
#include "goakt/cluster/placement/load_query.h"
#include "goakt/cluster/stored/stored_actors.h"
#include "goakt/durable/storage/storage_client.h"
#include "goakt/durable/transactions/state_access.h"
#include "goakt/node/declarations/changes.h"
#include "goakt/node/operations/maintenance.h"

#include <algorithm>
#include <chrono>
#include <set>
#include <utility>
#include <variant>

namespace goakt::declarations {

namespace {

constexpr std::chrono::milliseconds kFirstDelay{50};
constexpr Backoff kBackoff{kFirstDelay, std::chrono::seconds(30)};
// For how long a start waits to store its configuration's declarations, and the pause after a
// failure.
constexpr std::chrono::seconds kStoreDelay{3};
// An actor that has run for this long is started again as if it had never ended.
constexpr std::chrono::minutes kSteadyTime{2};
// An actor that ends after so many restarts is failing.
constexpr unsigned kReportedRestarts = 3;
// For more names, one list of the registry is cheaper than a read of each.
constexpr std::size_t kSingleLookups = 64;
constexpr std::size_t kParallelSpawns = 8;

// Calls `visit` with the key of the entry at `path`, and those of its descendants.
void for_each_below(const auto& entries, const std::string& path, const auto& visit) {
  if (entries.contains(path)) visit(path);
  const std::string prefix = path + "/";
  for (auto entry = entries.lower_bound(prefix);
       entry != entries.end() && entry->first.starts_with(prefix); ++entry)
    visit(entry->first);
}

bool has_entry_below(const auto& entries, const std::string& path) {
  const auto next = entries.lower_bound(path + "/");
  return entries.contains(path) || (next != entries.end() && next->first.starts_with(path + "/"));
}

const std::string* address_in(const Event& event) {
  if (const auto* const started = std::get_if<ActorStarted>(&event)) return &started->actor_path;
  if (const auto* const stopped = std::get_if<ActorStopped>(&event)) return &stopped->actor_path;
  const auto* const passivated = std::get_if<ActorPassivated>(&event);
  return passivated != nullptr ? &passivated->actor_path : nullptr;
}

Place place_on(ActorSystem& system, const std::string& path) {
  const LocalActors actors(system);
  const Result<bool> has_actor = actors.has_actor(path);
  if (!has_actor) return Place::changing;
  if (!*has_actor) return Place::nowhere;
  const Pid actor = actors.find(path);
  return actor && !actor.is_stopping() && (actor.is_running() || actor.is_suspended())
             ? Place::here
             : Place::changing;
}

// The planner and the placer do not know the options of kinds.
std::string required_role(const std::string& name, const std::string& role, const Kinds& kinds) {
  const Kind* const kind = kinds.find(name);
  return role.empty() && kind != nullptr ? kind->defaults.role : role;
}

std::string reason_for_each_node(const cluster::PlacedActor& actor,
                                 const std::vector<cluster::Host>& hosts,
                                 const cluster::PlacementRules& rules) {
  const cluster::NodeChoice choice = cluster::choose_node(
      actor, hosts, rules,
      {.use_excluded = cluster::UseExcluded::if_others_fail, .explains = true});
  std::string text;
  for (std::size_t i = 0; i < choice.verdicts.size(); ++i)
    text += (i == 0 ? "" : "; ") + hosts[i].name + ": " + choice.verdicts[i].reason;
  return text;
}

}  // namespace

DeclaredActors::DeclaredActors(const operations::LocalNode& node,
                               const operations::Spawner& spawner, cluster::CurrentView& view,
                               const telemetry::EventLog& events, Logger log)
    : node_(node),
      spawner_(spawner),
      view_(view),
      events_(events),
      log_(std::move(log)),
      pool_("goakt-declared", kParallelSpawns, ThreadRole::application, std::chrono::seconds(1)) {}

void DeclaredActors::open(Declarations configured) {
  configured_ = std::move(configured);
  // An operator may stop one of them as soon as the node is ready.
  is_configuration_stored_ =
      coro::block_on([this] { return declare_configuration(); }, kStoreDelay).has_value();
  const std::shared_ptr<coro::Strand> strand = loop_->strand();
  view_.on_change([this, strand] { strand->after({}, [this] { follow_members(); }); });
  strand->after({}, [this] {
    follow_records();
    // The former process of this node may have had actors, and its end need not have been noticed.
    for (const auto& [path, actor] : wanted_->actors) note_change(path, /*is_responsible=*/true);
    loop_->add(input_);
  });
  node_.records().follow(
      [this, strand](const records::Snapshot& before, const records::Snapshot& after) {
        if (!after.changed_keys(kDeclarations.name, before).empty() ||
            !after.changed_keys(kHolds.name, before).empty())
          strand->after({}, [this] { follow_records(); });
      });
}

// -- The causes

void DeclaredActors::follow_records() {
  const records::Snapshot former = std::exchange(snapshot_, node_.records().cached());
  std::vector<std::string> changed = snapshot_.changed_keys(kHolds.name, former);
  const cluster::ClusterView view = node_.view();
  if (!is_configuration_stored_ || !snapshot_.changed_keys(kDeclarations.name, former).empty()) {
    declarations_ = declarations_in(snapshot_);
    // A member that has taken this one for absent may have removed its entries.
    for (const auto& [key, declared] : configured_)
      if (declarations_.emplace(key, declared).second) is_configuration_stored_ = false;
    if (!is_configuration_stored_) {
      declarations_ = with_configuration(std::move(declarations_), configured_, view);
      wake_in(kStoreDelay);
    }
    const auto before = std::exchange(wanted_, std::make_shared<const Wanted>(wanted_actors(
                                                   declarations_, view, is_clustered())));
    for (const auto& [path, actor] : wanted_->actors)
      if (const WantedActor* const old = before->find(path);
          old == nullptr || old->declared() != actor.declared())
        changed.push_back(path);
  } else if (changed.empty()) {
    return;
  }
  follow_events();
  const bool is_coordinator = !is_clustered() || cluster::standby_delay(view) == Duration::zero();
  for (const std::string& path : changed) {
    restarts_.erase(path);
    // The actor may have come and gone before this node has learnt that it is declared.
    note_change(path, is_coordinator || events_.is_recent("actor/" + path));
  }
}

void DeclaredActors::follow_members() {
  const cluster::ClusterView view = node_.view();
  wanted_ = std::make_shared<const Wanted>(wanted_actors(declarations_, view, is_clustered()));
  const bool coordinates = cluster::standby_delay(view) == Duration::zero();
  for (const auto& [path, actor] : wanted_->actors) note_change(path, coordinates);
  for (const auto& hold : snapshot_.list(kHolds)) note_change(hold.key, coordinates);
}

// Without declarations, a spawn pays nothing for them. The filter has its own copies, so it needs
// no lock.
void DeclaredActors::follow_events() {
  const std::shared_ptr<Subscriber> former = std::exchange(subscriber_, nullptr);
  const auto filter = [this, strand = loop_->strand(), wanted = wanted_,
                       holds = snapshot_.rows_of(kHolds.name)](const Event& event) {
    const std::string* const address = address_in(event);
    if (address == nullptr) return false;
    const std::string path(exact_name(*address));
    if (has_entry_below(wanted->actors, path) || has_entry_below(holds, path))
      strand->after({}, [this, path, event] { on_event(path, event); });
    return false;
  };
  if (!declarations_.empty() || !snapshot_.list(kHolds).empty())
    subscriber_ = node_.system().subscribe({.filter = filter}).value_or(nullptr);
  if (former) static_cast<void>(node_.system().unsubscribe(*former));
}

void DeclaredActors::on_event(const std::string& path, const Event& event) {
  const auto note = [this](const std::string& below) { note_change(below, false); };
  if (std::holds_alternative<ActorStarted>(event)) {
    for_each_below(wanted_->actors, path, note);
    for_each_below(snapshot_.rows_of(kHolds.name), path, note);
    return;
  }
  note_change(path, /*is_responsible=*/true);
  if (hold_of(snapshot_, path) || wanted_->find(path) == nullptr) return;
  Restarts& restarts = restarts_[path];
  if (now() - restarts.last > kSteadyTime) restarts.count = 0;
  Duty& duty = duties_[path];
  duty.is_passivated = std::holds_alternative<ActorPassivated>(event);
  if (duty.is_passivated) return;
  duty.due += kBackoff.after(restarts.count + 1);
  if (restarts.count >= kReportedRestarts && !duty.trouble)
    set_trouble(path, {false, "it has ended again after " + std::to_string(restarts.count) +
                                  " starts; the log of " + node_.name() + " says why"});
}

void DeclaredActors::note_change(const std::string& path, bool is_responsible) {
  const WantedActor* const actor = wanted_->find(path);
  if (!is_responsible && !duties_.contains(path) &&
      (actor == nullptr || actor->member != node_.id()) &&
      place_on(node_.system(), top_of(path)) == Place::nowhere)
    return;
  // The delay lets a burst of causes share their requests.
  Duty& duty = duties_[path];
  duty.due = now();
  duty.attempts = 0;
  wake_in(kFirstDelay);
}

// -- The steps

coro::Task<TimePoint> DeclaredActors::step() {
  TimePoint next = TimePoint::max();
  if (is_closed_) co_return next;
  coro::Strand& strand = *loop_->strand();
  if (!is_configuration_stored_ && !std::exchange(is_storing_, true))
    strand.start(store_configuration());
  const TimePoint began = now();
  std::vector<std::string> paths;
  std::map<std::string, Trouble> troubles;
  for (auto& [path, duty] : duties_) {
    if (duty.trouble) troubles.emplace_hint(troubles.end(), path, *duty.trouble);
    if (duty.is_taken) continue;
    if (duty.due > began) {
      next = std::min(next, duty.due);
      continue;
    }
    paths.push_back(path);
    duty.is_taken = true;
    duty.due = began + kBackoff.after(++duty.attempts);
  }
  troubles_.set(std::move(troubles));
  if (!paths.empty()) strand.start(run_pass(std::move(paths)));
  co_return std::max<TimePoint>(next, began + kFirstDelay);
}

coro::Task<> DeclaredActors::run_pass(std::vector<std::string> paths) {
  auto reconciling = reconcile(paths);
  const Status done = co_await reconciling;
  if (!done) log_.log(LogLevel::debug, "declared actors wait", done.error());
  for (const std::string& path : paths) duties_.at(path).is_taken = false;
  wake_in({});
}

coro::Task<> DeclaredActors::store_configuration() {
  const Status declared = co_await declare_configuration();
  // Another member may have removed them again before this coroutine has continued.
  const records::Snapshot cached = node_.records().cached();
  is_configuration_stored_ = declared.has_value();
  for (const auto& entry : configured_)
    if (!cached.get(kDeclarations, entry.first)) is_configuration_stored_ = false;
  is_storing_ = false;
  follow_records();
}

coro::Task<Status> DeclaredActors::declare_configuration() const {
  const Declarations cached = declarations_in(node_.records().cached());
  if (configured_.empty() && with_configuration(cached, {}, node_.view()) == cached)
    co_return Status();
  auto changing = node_.records().change([this](records::Transaction& transaction) {
    const Declarations before = read_declarations(transaction);
    write_declarations(before, with_configuration(before, configured_, node_.view()), transaction);
    // The start of this node has spawned them again.
    for (const auto& [path, declared] : configured_)
      if (hold_of(transaction.base(), path) == Hold::passivated) transaction.remove(kHolds, path);
  });
  GOAKT_CO_CHECK(co_await changing);
  co_return Status();
}

coro::Task<Status> DeclaredActors::fetch() {
  auto fetching = node_.records().fetch();
  GOAKT_CO_CHECK(co_await fetching);
  follow_records();
  co_return Status();
}

template <class T>
coro::Pending<Result<T>> DeclaredActors::in_pool(std::function<Result<T>()> call) {
  return loop_->strand()->call_posted<T>([this, call = std::move(call)](Callback<T> done) {
    pool_.submit([call, done = std::move(done)] { done(call()); });
  });
}

void DeclaredActors::stop(const Pid& actor) {
  pool_.submit([actor] { static_cast<void>(actor.stop()); });
}

coro::Task<Status> DeclaredActors::reconcile(std::vector<std::string>& paths) {
  const storage::Client* const database = state_client(node_.system());
  if (database != nullptr && database->fitness() == storage::Fitness::copy)
    co_return fail(ErrorCode::state_unavailable, "the database is a copy");
  if (const cluster::ClusterView view = node_.view(); !view.has_quorum() || !view.is_settled())
    co_return fail(ErrorCode::cluster_quorum, "the members are not settled");
  GOAKT_CO_CHECK(co_await fetch());
  auto holding = hold_passivated(paths);
  co_await holding;
  auto locating = locate(paths);
  GOAKT_CO_TRY(const Places places, co_await locating);
  // A cause that has come meanwhile may be newer than these places, so it gets another pass.
  std::erase_if(paths, [this](const std::string& path) {
    Duty& duty = duties_.at(path);
    duty.is_taken = duty.attempts != 0;
    return !duty.is_taken;
  });
  const auto place_of = [&](const std::string& path) {
    const Place own = place_on(node_.system(), path);
    const auto found = own == Place::nowhere ? places.find(path) : places.end();
    return found == places.end() ? own : found->second;
  };
  const records::Snapshot seen = snapshot_;
  DeclaredSteps steps = plan_declared(*wanted_, seen, node_.id(), paths, place_of);

  std::set<std::string> unfinished(steps.unsettled.begin(), steps.unsettled.end());
  for (const auto* const list : {&steps.stops, &steps.releases, &steps.starts_here})
    unfinished.insert(list->begin(), list->end());
  for (const cluster::PlacedActor& actor : steps.starts.actors) unfinished.insert(actor.name);
  std::erase_if(paths, [&](const std::string& path) {
    return !unfinished.contains(path) && duties_.erase(path) != 0;
  });
  // The starts below may take long.
  wake_in(kFirstDelay);

  // A retired actor may have been released and started again since the fetch.
  std::vector<Pid> retired;
  retired.reserve(steps.stops.size());
  for (const std::string& path : steps.stops)
    retired.push_back(LocalActors(node_.system()).find(path));
  if (!retired.empty()) GOAKT_CO_CHECK(co_await fetch());
  for (std::size_t i = 0; i < retired.size(); ++i)
    if (hold_of(snapshot_, steps.stops[i]) == Hold::retired) stop(retired[i]);

  auto choosing = choose_members(std::move(steps.starts));
  GOAKT_CO_TRY(std::vector<Start> starts, co_await choosing);
  std::erase_if(starts, [&](const Start& one) { return steps.waiting.contains(one.path); });
  for (std::string& path : steps.starts_here) starts.push_back({std::move(path)});
  auto starting = start_all(std::move(starts));
  GOAKT_CO_CHECK(co_await starting);
  auto releasing = release(std::move(steps.releases), seen);
  co_return co_await releasing;
}

coro::Task<Result<DeclaredActors::Places>> DeclaredActors::locate(
    std::vector<std::string> paths) const {
  Places places;
  if (!is_clustered()) co_return std::move(places);
  std::set<std::string> tops;
  for (const std::string& path : paths)
    if (place_on(node_.system(), top_of(path)) == Place::nowhere) tops.insert(top_of(path));
  const auto add = [&](const std::string& name, const cluster::MemberId& member) {
    // An actor releases its name shortly after it has stopped.
    places[name] = member.empty()         ? Place::waiting
                   : member == node_.id() ? Place::changing
                                          : Place::elsewhere;
  };
  const cluster::PlacementService& placement = node_.registry()->maintenance.placement();
  if (tops.size() > kSingleLookups) tops = std::set<std::string>{std::string()};
  for (const std::string& name : tops) {
    auto locating = placement.locate_actors(name);
    GOAKT_CO_TRY(const auto located, co_await locating);
    for (const auto& [actor, hosted] : located) add(actor, hosted.member);
  }
  co_return std::move(places);
}

// A start would defeat the passivation. If the hold cannot be stored, the actor starts again.
coro::Task<> DeclaredActors::hold_passivated(std::vector<std::string> paths) {
  std::vector<std::string> passivated;
  for (const std::string& path : paths)
    if (duties_[path].is_passivated) passivated.push_back(path);
  if (passivated.empty()) co_return;
  const records::Records::Change change = [&](records::Transaction& transaction) {
    for (const std::string& path : passivated)
      if (!transaction.get(kHolds, path)) transaction.put(kHolds, path, Hold::passivated);
  };
  auto changing = node_.records().change(change);
  static_cast<void>(co_await changing);
  for (const std::string& path : passivated) duties_[path].is_passivated = false;
  follow_records();
}

// Neither the registry nor the database may bring a retired actor back.
Status DeclaredActors::forget(const std::string& path) const {
  const std::string top = top_of(path);
  if (top != path)
    return place_on(node_.system(), top) == Place::here ? node_.stored().commit(top) : Status();
  if (is_clustered()) {
    const cluster::WaitingActors registry = node_.registry()->relocator.waiting_actors();
    GOAKT_TRY(const auto waiting, registry.find(path));
    if (waiting) GOAKT_CHECK(registry.remove(*waiting));
    // The record of an absent member stays until its session ends, and a failover would follow.
    GOAKT_TRY(const Places places,
              coro::block_on([&] { return locate(std::vector<std::string>(1, path)); }));
    if (places.contains(path)) return fail(ErrorCode::relocation_in_progress);
  }
  return node_.stored().remove(path);
}

coro::Task<Status> DeclaredActors::release(std::vector<std::string> paths, records::Snapshot seen) {
  if (paths.empty()) co_return Status();
  std::vector<coro::Pending<Status>> calls;
  calls.reserve(paths.size());
  for (const std::string& path : paths)
    calls.push_back(in_pool<void>(std::bind_front(&DeclaredActors::forget, this, path)));
  std::vector<Status> forgotten(paths.size());
  for (std::size_t i = 0; i < calls.size(); ++i) {
    auto& call = calls[i];
    forgotten[i] = co_await call;
  }
  const records::Records::Change change = [&](records::Transaction& transaction) {
    for (std::size_t i = 0; i < paths.size(); ++i) {
      // A later hold is that of an actor which has started since.
      const auto hold = transaction.get(kHolds, paths[i]);
      if (forgotten[i] && hold && hold->revision == seen.get(kHolds, paths[i])->revision)
        transaction.remove(kHolds, paths[i]);
    }
  };
  auto changing = node_.records().change(change);
  GOAKT_CO_CHECK(co_await changing);
  co_return Status();
}

coro::Task<Result<std::vector<DeclaredActors::Start>>> DeclaredActors::choose_members(
    cluster::Inventory inventory) {
  std::vector<Start> starts;
  if (!is_clustered() || inventory.actors.empty()) {
    for (cluster::PlacedActor& actor : inventory.actors) starts.push_back({std::move(actor.name)});
    co_return std::move(starts);
  }
  const cluster::PlacementService& placement = node_.registry()->maintenance.placement();
  auto querying = placement.query_members();
  GOAKT_CO_TRY(inventory.hosts, co_await querying);
  for (cluster::PlacedActor& actor : inventory.actors)
    actor.role = required_role(actor.kind, actor.role, node_.kinds());
  const auto rules = placement.rules();
  const cluster::Plan plan = cluster::plan({}, *rules, inventory);
  for (const cluster::PlannedMove& step : plan.starts)
    starts.push_back({step.name, step.to.text()});
  // The plan keeps the order of the inventory.
  auto blocked = plan.blocked.begin();
  for (const cluster::PlacedActor& actor : inventory.actors) {
    if (blocked != plan.blocked.end() && blocked->name == actor.name) {
      set_trouble(actor.name, {true, reason_for_each_node(actor, inventory.hosts, *rules)});
      ++blocked;
    } else if (auto& trouble = duties_[actor.name].trouble; trouble && trouble->is_unplaced) {
      trouble.reset();
    }
  }
  co_return std::move(starts);
}

coro::Task<Status> DeclaredActors::start_all(std::vector<Start> starts) {
  const std::shared_ptr<const Wanted> wanted = wanted_;
  std::erase_if(starts, [&](const Start& one) { return wanted->find(one.path) == nullptr; });
  if (starts.empty()) co_return Status();
  std::vector<coro::Pending<Result<Pid>>> spawns;
  spawns.reserve(starts.size());
  for (const Start& one : starts)
    spawns.push_back(in_pool<Pid>(
        std::bind_front(&DeclaredActors::start, this, one, wanted->actors.at(one.path))));
  std::map<std::string, Pid> started;
  for (std::size_t i = 0; i < starts.size(); ++i) {
    const std::string& path = starts[i].path;
    auto& spawn = spawns[i];
    const Result<Pid> actor = co_await spawn;
    if (actor) started.emplace(path, *actor);
    if (const auto known = restarts_.find(path); actor && known != restarts_.end())
      known->second = {known->second.count + 1, now()};
    // Another member was faster, or the session of the former one has not ended yet.
    if (actor || actor.error().is(ErrorCode::actor_already_exists))
      duties_[path].trouble.reset();
    else
      set_trouble(path, {false, "its start has failed: " + actor.error().message()});
  }
  // An apply or a stop may have come between the plan and the spawn, and have found nothing to
  // stop.
  Status fetched = co_await fetch();
  for (const auto& [path, pid] : started) {
    const WantedActor* const actor = wanted_->find(path);
    const Declaration& former = wanted->actors.at(path).declared();
    const bool is_outdated = former.source != kConfiguration &&
                             (actor == nullptr || !is_same_actor(former, actor->declared()));
    if (is_outdated || hold_of(snapshot_, path)) stop(pid);
  }
  co_return std::move(fetched);
}

Result<Pid> DeclaredActors::start(const Start& planned, const WantedActor& actor) const {
  if (is_closed_) return fail(ErrorCode::system_shutting_down);
  const Declaration& declared = actor.declared();
  operations::SpawnRequest request{last_name_of(planned.path), declared.kind,
                                   parent_of(planned.path)};
  GOAKT_TRY(request.options, decode_options(declared.options, node_.kinds()));
  if (is_clustered()) {
    request.options.role = required_role(declared.kind, declared.role, node_.kinds());
    request.placement = declared.placement;
    if (declared.scale == Scale::singleton) {
      request.singleton = Singleton{.max_retries = 1};
    } else if (!declared.node.empty()) {
      const cluster::ClusterView view = node_.view();
      for (const cluster::Member& member : view.present())
        if (cluster::is_named(member, declared.node)) request.node = member.id.text();
      if (request.node.empty())
        return fail(ErrorCode::peer_not_found, declared.node + " is not a present member");
    } else if (declared.placement == Placement::local) {
      request.node = planned.member;
    }
  }
  // A member stores all actors, but a standalone node only those that operators have asked for.
  const bool is_from_operator = !is_clustered() && declared.source != kConfiguration;
  const std::shared_ptr<void> expected =
      is_from_operator ? node_.stored().expect(planned.path) : nullptr;
  return spawner_.spawn(request);
}

void DeclaredActors::set_trouble(const std::string& path, Trouble trouble) {
  std::optional<Trouble>& known = duties_[path].trouble;
  if (!known && !is_closed_)
    log_.warn("a declared actor does not run", {{"actor", path}, {"reason", trouble.reason}});
  known = std::move(trouble);
}

}  // namespace goakt::declarations
