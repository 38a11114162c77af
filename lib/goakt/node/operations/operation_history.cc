#include "goakt/node/operations/operation_history.h"

#include "goakt/base/error_codes.h"

#include <goakt/cluster/records/observations.pb.h>

#include <algorithm>
#include <array>
#include <cstdint>
#include <memory>
#include <string_view>
#include <utility>

namespace goakt::operations {

namespace {

using StoredOperation = goaktd::records::v1::Operation;

// These keep a record well below records::Records::kMaxRecordBytes.
constexpr std::size_t kMaxStoredLosses = 192 << 10;
constexpr std::size_t kMaxStoredResultPart = 32 << 10;
constexpr std::size_t kMaxStoredText = 500;

// In the order of StoredOperation::State.
constexpr std::array kStoredStates{OperationState::unknown, OperationState::succeeded,
                                   OperationState::failed, OperationState::partial,
                                   OperationState::cancelled};

std::string encode_operation(const StoredOperation& stored) {
  return stored.SerializeAsString();
}

std::optional<StoredOperation> decode_operation(const std::string& bytes) {
  StoredOperation stored;
  if (!stored.ParseFromString(bytes) || !StoredOperation::State_IsValid(stored.state()))
    return std::nullopt;
  return stored;
}

// Drains and shutdowns work while the database is down, and so must their history.
const records::Kind<StoredOperation> kStoredOperations{
    "operation", &encode_operation, &decode_operation, records::InOutage::accepted};

Problem problem_with_code(std::string_view stored) {
#define GOAKT_X(name, code, status, exit) Problem::name,
  for (const Problem known : {GOAKT_PROBLEMS(GOAKT_X)})
    if (problem_code(known) == stored) return known;
#undef GOAKT_X
  return Problem::internal;
}

ErrorCode error_with_problem(std::string_view stored) {
#define GOAKT_X(name, text, problem) ErrorCode::name,
  for (const ErrorCode known : {GOAKT_ERROR_CODES(GOAKT_X)})
    if (problem_code(problem_of(known)) == stored) return known;
#undef GOAKT_X
  return ErrorCode::internal;
}

// Leaves out the parts that are too large, and names them.
std::string result_for_history(const Json& result) {
  Json kept = Json::object();
  std::vector<std::string> omitted;
  for (const auto& [key, value] : result.members()) {
    if (value.dump().size() <= (key == "losses" ? kMaxStoredLosses : kMaxStoredResultPart))
      kept.set(key, value);
    else
      omitted.push_back(key);
  }
  if (!omitted.empty()) kept.set("omitted", omitted);
  return kept.dump();
}

void store_outcome(const OperationStatus& status, StoredOperation& stored) {
  stored.set_state(static_cast<StoredOperation::State>(
      std::ranges::find(kStoredStates, status.state) - kStoredStates.begin()));
  stored.set_started(status.started.value_or(WallTime()).time_since_epoch().count());
  stored.set_finished(status.finished.value_or(WallTime()).time_since_epoch().count());
  stored.set_total(status.total);
  stored.set_done(status.done);
  stored.set_failed(status.failed);
  stored.set_skipped(status.skipped);
  for (const OperationFailure& failure : status.failures) {
    StoredOperation::Failure& item = *stored.add_failures();
    item.set_id(failure.id.substr(0, kMaxStoredText));
    item.set_kind(failure.kind);
    item.set_problem(std::string(problem_code(failure.code)));
    item.set_detail(failure.detail.substr(0, kMaxStoredText));
  }
  if (status.problem) {
    StoredOperation::Failure& whole = *stored.mutable_problem();
    whole.set_problem(std::string(problem_code(problem_of(status.problem->code()))));
    whole.set_detail(status.problem->message().substr(0, kMaxStoredResultPart));
    whole.set_hint(status.problem->hint().substr(0, kMaxStoredText));
  }
  if (status.result) stored.set_result(result_for_history(*status.result));
}

OperationStatus past_status(const std::string& id, const StoredOperation& stored) {
  OperationStatus status;
  status.id = id;
  status.type = stored.type();
  status.target = stored.target();
  status.by = stored.by();
  status.request_id = stored.request_id();
  status.node = stored.node();
  status.state = kStoredStates.at(static_cast<std::size_t>(stored.state()));
  status.created = WallTime(Duration(stored.created()));
  if (stored.started() != 0) status.started = WallTime(Duration(stored.started()));
  if (stored.finished() != 0) status.finished = WallTime(Duration(stored.finished()));
  status.total = stored.total();
  status.done = stored.done();
  status.failed = stored.failed();
  status.skipped = stored.skipped();
  for (const StoredOperation::Failure& item : stored.failures())
    status.failures.push_back(
        {item.id(), item.kind(), problem_with_code(item.problem()), item.detail()});
  status.failure_count = std::max<std::uint64_t>(status.failed, status.failures.size());
  if (const StoredOperation::Failure& whole = stored.problem(); stored.has_problem())
    status.problem =
        Error(error_with_problem(whole.problem()), whole.detail()).with_hint(whole.hint());
  if (status.state == OperationState::unknown)
    status.problem = Error(ErrorCode::unreachable, "the result is unknown: " + status.node +
                                                       " has ended before storing it");
  if (auto result = Json::parse(stored.result()))
    status.result = std::make_shared<const Json>(*std::move(result));
  return status;
}

std::int64_t last_change_of(const records::Record<StoredOperation>& record) {
  return std::max(record.value.created(), record.value.finished());
}

bool has_left_history(const records::Record<StoredOperation>& record) {
  return WallTime(Duration(last_change_of(record))) <
         SystemClock::instance().wall() - OperationHistory::kKeptFor;
}

// `all` includes the writes of the transaction. It is not read through the transaction, which would
// then conflict with the operations of all other members.
void trim_history(std::vector<records::Record<StoredOperation>> all,
                  records::Transaction& transaction) {
  std::ranges::sort(all, std::ranges::greater(), last_change_of);
  std::size_t count = 0;
  std::size_t bytes = 0;
  for (const auto& record : all) {
    bytes += record.value.ByteSizeLong();
    if (++count > OperationHistory::kKept || bytes > OperationHistory::kKeptBytes ||
        has_left_history(record))
      transaction.remove(kStoredOperations, record.key);
  }
}

}  // namespace

void OperationHistory::open(records::Records& records, Executor executor) {
  MutexLock lock(mutex_);
  saver_.emplace(
      records, std::move(executor), [this](records::Transaction& change) { write(change); },
      [this] { note_saved(); });
  if (!unsaved_.empty()) saver_->wake();
}

void OperationHistory::note(const OperationStatus& status, const std::string& node) {
  StoredOperation stored;
  stored.set_owner_tag(owner_tag_);
  stored.set_node(node);
  stored.set_type(status.type);
  // The name of an erased grain may be personal data, which must leave the database with it.
  if (status.type != "state.erase") stored.set_target(status.target.substr(0, kMaxStoredText));
  stored.set_by(status.by.substr(0, kMaxStoredText));
  stored.set_request_id(status.request_id.substr(0, kMaxStoredText));
  stored.set_created(status.created.time_since_epoch().count());
  const bool has_finished = is_finished(status.state);
  if (has_finished) store_outcome(status, stored);
  MutexLock lock(mutex_);
  // Ids ascend with time. Two threads may report the changes of one operation in either order.
  if (Unsaved& known = unsaved_[status.id]; !known.has_finished)
    known = {encode_operation(stored), has_finished};
  if (unsaved_.size() > kKept) unsaved_.erase(unsaved_.begin());
  if (saver_) saver_->wake();
}

void OperationHistory::flush() {
  MutexLock lock(mutex_);
  if (!saver_ || unsaved_.empty()) return;
  lock.unlock();
  saver_->flush();
}

void OperationHistory::write(records::Transaction& transaction) {
  MutexLock lock(mutex_);
  written_ = unsaved_;
  bool has_result = false;
  for (const auto& [id, unsaved] : written_) {
    // A member that takes over the move of a failed one knows less than that one, if it returns.
    const bool is_final = unsaved.has_finished && id.starts_with("op-" + owner_tag_);
    const auto known = transaction.get(kStoredOperations, id);
    if (known && known->value.state() != StoredOperation::UNKNOWN && !is_final) continue;
    transaction.write(kStoredOperations.name, id, unsaved.value, kStoredOperations.in_outage);
    has_result = has_result || unsaved.has_finished;
  }
  lock.unlock();
  if (has_result)
    trim_history(records::Transaction(transaction).list(kStoredOperations), transaction);
}

void OperationHistory::note_saved() {
  MutexLock lock(mutex_);
  for (const auto& [id, saved] : std::exchange(written_, {}))
    if (const auto found = unsaved_.find(id); found != unsaved_.end() && found->second == saved)
      unsaved_.erase(found);
}

std::optional<OperationStatus> find_past_operation(const records::Snapshot& stored,
                                                   const std::string& id) {
  const auto record = stored.get(kStoredOperations, id);
  if (!record || has_left_history(*record)) return std::nullopt;
  return past_status(id, record->value);
}

std::vector<OperationStatus> list_past_operations(
    const records::Snapshot& stored,
    const std::function<bool(const std::string& id, const std::string& owner_tag)>& is_wanted) {
  std::vector<OperationStatus> found;
  for (const auto& record : stored.list(kStoredOperations))
    if (is_wanted(record.key, record.value.owner_tag()) && !has_left_history(record))
      found.push_back(past_status(record.key, record.value));
  return found;
}

}  // namespace goakt::operations
