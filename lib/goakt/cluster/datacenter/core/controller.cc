#include "goakt/cluster/datacenter/core/controller.h"

#include "goakt/base/backoff.h"

#include <algorithm>
#include <utility>

namespace goakt::datacenter {

using controlplane::Event;

namespace {

constexpr std::chrono::milliseconds kFirstWriteRetry{250};
// A node that stops leaves the record to expire after this many conflicts.
constexpr unsigned kMaxWithdrawalConflicts = 3;
// A refresh resolves a conflict. More than these in a row mean that the server contradicts itself.
constexpr unsigned kMaxSilentConflicts = 3;

}  // namespace

Controller::Controller(ControllerOptions options, Duration ttl, const Clock& clock,
                       std::uint64_t seed)
    : options_(std::move(options)),
      id_(options_.self.id()),
      clock_(clock),
      random_(seed),
      view_(ttl, clock),
      lost_(id_, ttl),
      description_(options_.self) {
  description_.labels[controlplane::kImplLabel] = "cpp";
}

// -- Inputs

void Controller::set_members(Members members) {
  for (const auto& [key, value] : members_.labels) description_.labels.erase(key);
  members_ = std::move(members);
  description_.labels.insert(members_.labels.begin(), members_.labels.end());
  observe();
}

void Controller::on_event(const Event& event) {
  // After failures, any event shows that the control plane is back.
  if (event.kind == Event::Kind::reset || failed_reads_ > 0) refresh_at_ = clock_.now();
  if (event.kind != Event::Kind::reset) view_.apply(event);
  if (event.kind == Event::Kind::reset) lost_.note_outage();
  observe();
}

void Controller::on_response(Response response) {
  const Request::Kind kind = *std::exchange(in_flight_, std::nullopt);
  // A control plane that hangs delays the heartbeats of others as well.
  if (clock_.now() - requested_at_ > options_.heartbeat) lost_.note_outage();
  if (kind == Request::Kind::list)
    on_listed(std::move(response));
  else
    on_written(kind, std::move(response));
  observe();
}

void Controller::on_listed(Response response) {
  failed_reads_ = response ? 0 : failed_reads_ + 1;
  read_error_ = response ? std::string() : response.error().message();
  if (response) view_.finish_refresh(*std::move(response));
  const Backoff backoff{options_.refresh, std::max(options_.refresh, options_.max_backoff)};
  refresh_at_ = std::min(refresh_at_, clock_.now() + with_jitter(backoff.after(failed_reads_)));
}

void Controller::on_written(Request::Kind kind, Response response) {
  const TimePoint now = clock_.now();
  write_error_.clear();
  if (!response) {
    // Unlike reads, writes are repeated sooner than usual, because the lease is running out.
    const Backoff backoff{kFirstWriteRetry, options_.heartbeat};
    retry_at_ = now + with_jitter(backoff.after(++failed_writes_));
    const bool is_conflict = response.error().is(ErrorCode::datacenter_record_conflict) ||
                             response.error().is(ErrorCode::datacenter_record_not_found);
    if (is_conflict) refresh_at_ = now;
    if (!is_conflict || failed_writes_ > kMaxSilentConflicts)
      write_error_ = response.error().message();
    return;
  }
  failed_writes_ = 0;
  if (kind == Request::Kind::deregister)
    has_deregistered_ = true;
  else
    on_event({Event::Kind::upsert, std::move(response->front())});
  if (kind != Request::Kind::set_state) heartbeat_at_ = now + with_jitter(options_.heartbeat);
}

void Controller::leave() {
  is_leaving_ = true;
}

std::optional<Request> Controller::request_to_forget(const std::string& id) const {
  for (Record& record : lost_.failed()) {
    if (record.id != id) continue;
    record.state = State::inactive;
    const View::Entry* const expired = view_.find(id);
    record.version = expired != nullptr ? expired->record.version : 0;
    return Request{Request::Kind::replace_or_create, std::move(record)};
  }
  return std::nullopt;
}

void Controller::observe() {
  lost_.observe(view_, failed_reads_ == 0 && write_error_.empty(), clock_.now());
  lost_.describe(description_);
  const View::Entry* const own = view_.find(id_);
  if (own == nullptr || own->record.endpoints.empty() ||
      !own->record.datacenter.is_same(description_))
    return;
  const std::string& writer = own->record.endpoints.front();
  if (std::count(members_.endpoints.begin(), members_.endpoints.end(), writer) != 0)
    trusted_writer_ = writer;
  if (const auto reason = own->record.drain_reason())
    description_.set_drain(
        {{*reason, own->record.datacenter.label(controlplane::kSuccessorLabel)}});
  else if (own->record.state == State::active)
    description_.set_drain(std::nullopt);
}

// -- Decisions

std::optional<Request> Controller::next_request() {
  const TimePoint now = clock_.now();
  if (now < wakeup()) return std::nullopt;
  requested_at_ = now;
  const auto write = next_write();
  // Reads come first, so that a write knows the current version, unless they keep failing.
  const bool is_write_due = write && now >= std::max(write->due, retry_at_);
  if (!is_write_due || (now >= refresh_due() && failed_reads_ == 0)) {
    in_flight_ = Request::Kind::list;
    refresh_at_ = TimePoint::max();
    view_.begin_refresh();
    return Request();
  }
  const View::Entry* const own = view_.find(id_);
  Record record = own != nullptr ? own->record : Record{.id = id_};
  record.datacenter = description_;
  record.endpoints = members_.endpoints;
  record.state = write->state;
  in_flight_ = write->kind;
  return Request{write->kind, std::move(record)};
}

TimePoint Controller::wakeup() const {
  if (in_flight_ || has_left()) return TimePoint::max();
  const auto write = next_write();
  return write ? std::min(refresh_due(), std::max(write->due, retry_at_)) : refresh_due();
}

bool Controller::has_left() const {
  return is_leaving_ && !in_flight_ && !next_write();
}

TimePoint Controller::refresh_due() const {
  if (failed_reads_ > 0) return refresh_at_;
  // NATS does not report that a record has expired.
  return std::min({refresh_at_, view_.next_expiry(), lost_.next_verdict()});
}

std::optional<Controller::Write> Controller::next_write() const {
  using enum Request::Kind;
  if (!members_.is_leader || members_.endpoints.empty() || !view_.refreshed_at())
    return std::nullopt;
  const View::Entry* const own = view_.find(id_);
  if (is_leaving_) return next_withdrawal(own);
  const State state = is_drained() ? State::draining : State::active;
  if (own == nullptr) return Write{create, is_drained() ? state : State::registered};
  if (is_foreign(*own)) {
    if (!own->record.datacenter.is_same(description_)) return std::nullopt;
    // Its writer has missed two heartbeats by then, but the lease has not ended yet.
    return Write{replace, state, own->changed_at + options_.heartbeat * 5 / 2};
  }
  if (!describes_cluster(own->record)) return Write{replace, state};
  if (own->record.state != state) return Write{is_drained() ? replace : set_state, state};
  return Write{heartbeat, state, heartbeat_at_};
}

std::optional<Controller::Write> Controller::next_withdrawal(const View::Entry* own) const {
  using enum Request::Kind;
  if (has_deregistered_) return std::nullopt;
  if (members_.endpoints.size() > 1 || own == nullptr || is_foreign(*own)) return std::nullopt;
  if (failed_reads_ > 0 || !write_error_.empty() || failed_writes_ >= kMaxWithdrawalConflicts)
    return std::nullopt;
  // On NATS, GoAkt (Go) notices these states, but not the removal.
  if (own->record.state == State::active) return Write{set_state, State::draining};
  return Write{own->record.state == State::inactive ? deregister : set_state, State::inactive};
}

bool Controller::is_foreign(const View::Entry& own) const {
  if (own.is_expired || own.record.state == State::inactive) return false;
  return own.record.endpoints.front() != trusted_writer_;
}

bool Controller::describes_cluster(const Record& record) const {
  const std::vector<std::string>& wanted = members_.endpoints;
  return record.datacenter == description_ &&
         std::is_permutation(wanted.begin(), wanted.end(), record.endpoints.begin(),
                             record.endpoints.end()) &&
         record.endpoints.front() == wanted.front();
}

Duration Controller::with_jitter(Duration interval) {
  const double factor = 1 + options_.jitter * (2 * random_.uniform() - 1);
  return std::chrono::duration_cast<Duration>(interval * factor);
}

Snapshot Controller::snapshot() const {
  const auto refreshed = view_.refreshed_at();
  Snapshot now{.records = view_.routable(),
               .failed = lost_.failed(),
               .is_ready = refreshed.has_value(),
               .is_stale = !refreshed || clock_.now() - *refreshed > options_.max_staleness,
               .is_drained = is_drained(),
               .successor = description_.label(controlplane::kSuccessorLabel),
               .error = read_error_};
  if (!members_.is_leader) return now;
  if (const View::Entry* const own = view_.find(id_); own != nullptr && is_foreign(*own))
    now.conflict = own->record.endpoints.front();
  else if (now.error.empty())
    now.error = write_error_;
  return now;
}

}  // namespace goakt::datacenter
