#include "goakt/durable/storage/write_check.h"

#include "goakt/durable/storage/batcher.h"
#include "goakt/durable/storage/engine.h"

#include <algorithm>
#include <string_view>
#include <variant>

namespace goakt::storage {

namespace {

// A full disk lets the commit of SQLite fail with an unknown outcome. A lock is no refusal, because
// it would hold up any other node, too.
bool is_refused_write(const Error& error) {
  return error.is(ErrorCode::state_unavailable) || error.is(ErrorCode::state_outcome_unknown);
}

}  // namespace

// A save that the trial of another node has fenced is no failure.
Status WriteCheck::try_write(Connection& connection) {
  const std::string_view ids[] = {kTrialId};
  GOAKT_TRY(const auto rows, connection.load(ids));
  const Loaded& row = rows.front();
  const Save release{std::string(kTrialId),         row.token,  row.version + 1, {},
                     {Effect{Effect::Op::release}}, row.created};
  const Save* const saves[] = {&release};
  GOAKT_CHECK(connection.save(saves));
  return {};
}

void WriteCheck::record(const Batch& batch, TimePoint now) {
  for (const CallPtr& call : batch.calls) {
    if (!call->writes()) continue;
    TimePoint& since = refused_since_[std::holds_alternative<Save>(call->request) ? 1 : 0];
    if (batch.results)
      since = TimePoint::max();
    else if (is_refused_write(batch.results.error()))
      since = std::min(since, now);
  }
}

void WriteCheck::reset() {
  refused_since_.fill(TimePoint::max());
  is_suspected_ = false;
  failed_trials_ = 0;
}

bool WriteCheck::begin_trial(TimePoint now) {
  if (is_trying_) return false;
  is_trying_ =
      is_suspected_ || failed_trials_ != 0 || std::ranges::min(refused_since_) <= now - timeout_;
  return is_trying_;
}

void WriteCheck::end_trial(const Status& outcome) {
  is_trying_ = false;
  if (outcome || !is_refused_write(outcome.error())) return reset();
  failed_trials_ = std::min(failed_trials_ + 1, kConclusiveTrials);
  error_ = outcome.error().message();
}

}  // namespace goakt::storage
