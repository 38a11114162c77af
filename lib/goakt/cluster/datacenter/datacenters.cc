#include "goakt/cluster/datacenter/datacenters.h"

#include "goakt/base/random.h"
#include "goakt/cluster/datacenter/selection.h"

#include <algorithm>
#include <utility>

namespace goakt::datacenter {

namespace {

// A heartbeat may change the version between the read and the write of a drain.
constexpr int kDrainAttempts = 4;

const Record* find_id(const Snapshot& snapshot, const std::string& id) {
  const auto found = std::find_if(snapshot.records.begin(), snapshot.records.end(),
                                  [&](const Record& record) { return record.id == id; });
  return found == snapshot.records.end() ? nullptr : &*found;
}

Error unconfirmed_change(const Error& cause) {
  return {ErrorCode::datacenter_not_ready,
          "the control plane has not confirmed the change: " + cause.message()};
}

Result<Record> write_drain(controlplane::ControlPlane& plane, const std::string& id,
                           const std::optional<controlplane::Drain>& drain,
                           std::optional<controlplane::Version> version) {
  GOAKT_TRY(const auto current, plane.get(id));
  if (!current || current->state == State::inactive)
    return fail(ErrorCode::datacenter_record_not_found, "the datacenter " + id + " is gone");
  return plane.set_state(id, drain ? State::draining : State::active,
                         version.value_or(current->version), drain);
}

}  // namespace

Datacenters::Datacenters(DatacentersOptions options,
                         std::unique_ptr<controlplane::ControlPlane> plane,
                         std::shared_ptr<MemberDirectory> directory)
    : options_(std::move(options)),
      directory_(std::move(directory)),
      controller_(options_.controller, plane->ttl(), SystemClock::instance(), Rng::entropy()),
      plane_(std::move(plane)) {}

Datacenters::~Datacenters() {
  stop();
}

void Datacenters::start(Hooks hooks) {
  is_started_ = true;
  thread_.repeat(std::bind_front(&Datacenters::step, this, std::move(hooks)));
}

void Datacenters::stop() {
  is_leaving_ = true;
  thread_.wake();
  if (is_started_) static_cast<void>(has_left_.wait());
  thread_.stop();
  watch_.reset();
}

void Datacenters::members_changed() {
  thread_.wake();
}

void Datacenters::set_plane(std::unique_ptr<controlplane::ControlPlane> plane) {
  // Destroyed after the lock is released, because that may block.
  std::shared_ptr<controlplane::ControlPlane> previous;
  MutexLock lock(mutex_);
  previous = std::exchange(plane_, std::move(plane));
  thread_.wake();
}

std::shared_ptr<controlplane::ControlPlane> Datacenters::plane() const {
  MutexLock lock(mutex_);
  return plane_;
}

void Datacenters::on_event(const controlplane::Event& event) {
  MutexLock lock(mutex_);
  controller_.on_event(event);
  thread_.wake();
}

Duration Datacenters::step(const Hooks& hooks) {
  const bool is_leaving = is_leaving_;
  if (auto latest = plane(); latest != watched_) {
    watch_.reset();
    watched_ = std::move(latest);
    watch_ = watched_->watch([this](const controlplane::Event& event) { on_event(event); });
  }
  Members members = hooks.members();

  MutexLock lock(mutex_);
  controller_.set_members(std::move(members));
  if (is_leaving) controller_.leave();
  if (controller_.has_left()) {
    thread_.request_stop();
    has_left_.finish({});
    return {};
  }
  const auto request = controller_.next_request();
  Snapshot current = controller_.snapshot();
  lock.unlock();
  report(reported_, current, hooks);
  reported_ = std::move(current);
  Response response = request ? execute(*request, *watched_) : Response();

  lock.lock();
  const TimePoint now = SystemClock::instance().now();
  if (!request) return std::clamp(controller_.wakeup(), now, now + options_.leader_check) - now;
  controller_.on_response(std::move(response));
  return Duration::zero();
}

void Datacenters::report(const Snapshot& before, const Snapshot& now, const Hooks& hooks) {
  const Logger& log = options_.log;
  const auto changed = [&](const std::string& id, std::string_view state, std::size_t nodes) {
    ++changes_;
    log.info("datacenter changed", {{"dc", id}, {"state", state}, {"nodes", nodes}});
    hooks.on_change(id, state);
  };
  for (const Record& record : now.records) {
    const Record* const known = find_id(before, record.id);
    if (known == nullptr || known->state != record.state || known->endpoints != record.endpoints)
      changed(record.id, to_string(record.state), record.endpoints.size());
  }
  for (const Record& record : before.records)
    if (find_id(now, record.id) == nullptr) changed(record.id, "gone", 0);
  for (const Record& record : now.failed)
    if (!has_failed(before, record.id)) changed(record.id, "failed", record.endpoints.size());
  for (const Record& record : before.failed)
    if (!has_failed(now, record.id) && find_id(now, record.id) == nullptr)
      changed(record.id, "gone", 0);
  if (before.error.empty() && !now.error.empty())
    log.warn("a request to the control plane has failed", {{"error", now.error}});
  if (!before.error.empty() && now.error.empty()) log.info("the control plane responds again");
  if (!now.conflict.empty() && now.conflict != before.conflict)
    log.error("another cluster has registered the id of this datacenter",
              {{"dc", self().id()},
               {"leader", now.conflict},
               {"hint", "check datacenter.name, and whether this cluster is partitioned"}});
}

Snapshot Datacenters::snapshot() const {
  MutexLock lock(mutex_);
  return controller_.snapshot();
}

Result<std::vector<Record>> Datacenters::others() const {
  Snapshot now = snapshot();
  if (now.is_stale && (!now.is_ready || options_.fail_on_stale))
    return unexpected(staleness_error(now));
  if (now.is_stale) options_.log.warn("using stale records of datacenters", {{"error", now.error}});
  std::erase_if(now.records, [id = self().id()](const Record& record) { return record.id == id; });
  return std::move(now.records);
}

Result<std::vector<Record>> Datacenters::choose(const DatacenterSelector& selector,
                                                std::string_view actor) const {
  const Record own{.id = self().id(),
                   .datacenter = self(),
                   .state = snapshot().is_drained ? State::draining : State::active};
  if (own.state == State::active && matches(selector, own)) return std::vector{own};
  GOAKT_TRY(std::vector<Record> records, others());
  records.push_back(own);
  return rank(std::move(records), selector, actor);
}

Result<Record> Datacenters::set_drained(const std::string& id,
                                        const std::optional<controlplane::Drain>& drain,
                                        std::optional<controlplane::Version> version) {
  for (int attempt = 1;; ++attempt) {
    auto written = write_drain(*plane(), id, drain, version);
    if (written) on_event({controlplane::Event::Kind::upsert, *written});
    if (written || written.error().is(ErrorCode::datacenter_record_not_found)) return written;
    if (!written.error().is(ErrorCode::datacenter_record_conflict))
      return unexpected(unconfirmed_change(written.error()));
    if (version || attempt == kDrainAttempts) return written;
  }
}

Status Datacenters::forget(const std::string& id) {
  MutexLock lock(mutex_);
  const auto request = controller_.request_to_forget(id);
  lock.unlock();
  const Response written =
      request ? execute(*request, *plane()) : fail(ErrorCode::datacenter_record_conflict);
  if (!written && written.error().is(ErrorCode::datacenter_record_conflict))
    return fail(ErrorCode::datacenter_record_conflict,
                "the datacenter " + id + " has returned, or is forgotten already");
  if (!written) return unexpected(unconfirmed_change(written.error()));
  on_event({controlplane::Event::Kind::upsert, written->front()});
  return {};
}

}  // namespace goakt::datacenter
