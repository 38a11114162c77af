#include "goakt/durable/activities/activity_context.h"

#include "goakt/actor/internal/reply_slot.h"
#include "goakt/actor/internal/system.h"
#include "goakt/actor/message/trace_parent.h"
#include "goakt/durable/activities/activity.h"
#include "goakt/durable/activities/error_marks.h"

#include <algorithm>
#include <chrono>
#include <cstdlib>
#include <string>
#include <string_view>
#include <utility>

namespace goakt {

namespace {

// The types of wrapped errors, which each operation on an error preserves.
constexpr const char* kFinalMark = "goakt.Final";
constexpr const char* kPostponementMark = "goakt.Postponement";
constexpr const char* kAcceptedMark = "goakt.Accepted";
constexpr const char* kRetryAfterMark = "goakt.RetryAfter";
constexpr const char* kHttpMark = "goakt.Http";

constexpr std::size_t kMaxAcceptedBody = 64 * 1024;
// A wrong date must not park an activity for years.
constexpr Duration kMaxRetryAfter = std::chrono::hours(1);

const Error* find_mark(const Error& error, std::string_view mark) {
  const Error* link = &error;
  while (link != nullptr && link->type_name() != mark) link = link->cause();
  return link;
}

}  // namespace

Error final_error(Error error) {
  return std::move(error).and_also(Error::user(kFinalMark, {}));
}

bool is_final_error(const Error& error) {
  return find_mark(error, kFinalMark) != nullptr;
}

// A body can contain secrets, so it travels as the hint of the mark, which no message or log shows.
Error accepted_error(Error error, int status, std::string_view body) {
  ActivityAccepted notice;
  notice.set_status(status);
  notice.set_body(std::string(body.substr(0, kMaxAcceptedBody)));
  return std::move(error).and_also(
      Error::user(kAcceptedMark, {}).with_hint(notice.SerializeAsString()));
}

bool is_accepted_error(const Error& error) {
  return find_mark(error, kAcceptedMark) != nullptr;
}

ActivityAccepted internal::acceptance_in(const Error& error) {
  ActivityAccepted notice;
  static_cast<void>(notice.ParseFromString(std::string(find_mark(error, kAcceptedMark)->hint())));
  return notice;
}

Error retry_after(Error error, Timespan delay) {
  const Duration bounded = std::clamp<Duration>(delay, Duration::zero(), kMaxRetryAfter);
  return std::move(error).and_also(
      Error::user(kRetryAfterMark, {}).with_hint(std::to_string(bounded.count())));
}

Duration internal::retry_after_in(const Error& error) {
  const Error* const mark = find_mark(error, kRetryAfterMark);
  return Duration(mark != nullptr ? std::atoll(mark->hint().c_str()) : 0);
}

// The hint has the status, the request and the body. Only the body can contain a line break.
Error internal::with_http_details(Error error, const HttpDetails& details) {
  return std::move(error).and_also(
      Error::user(kHttpMark, {})
          .with_hint(std::to_string(details.status) + " " + details.request + "\n" + details.body));
}

internal::HttpDetails internal::http_details_in(const Error& error) {
  const Error* const mark = find_mark(error, kHttpMark);
  if (mark == nullptr) return {};
  const std::string& hint = mark->hint();
  const std::size_t request = hint.find(' ') + 1;
  const std::size_t body = hint.find('\n') + 1;
  return {hint.substr(request, body - 1 - request), std::atoi(hint.c_str()), hint.substr(body)};
}

Error internal::postponement(Error error) {
  return std::move(error).and_also(Error::user(kPostponementMark, {}));
}

bool internal::is_postponement(const Error& error) {
  return find_mark(error, kPostponementMark) != nullptr && !is_final_error(error);
}

void internal::make_key_lasting(Message& message) {
  if (message.idempotency_key().empty()) return;
  MessageAttributes attributes = message.attributes();
  attributes.always_stores_key = true;
  message = std::move(message).with_attributes(std::move(attributes));
}

void internal::finish_call(std::uint64_t origin, Result<Message> result) {
  if (result)
    complete(origin, result->release());
  else
    complete_with_error(origin, std::move(result).error());
}

const Clock& ActivityContext::clock() const {
  return internal::System::of(system_).clock;
}

Logger ActivityContext::log() const {
  const Logger log = internal::System::of(system_)
                         .options.logger.named("activity")
                         .with({{"actor", grain().text()}, {"activity", name()}});
  const auto trace = TraceParent::of(context().get());
  return trace ? log.with({{"traceId", trace->trace_id_text()}}) : log;
}

ReceiveContext& ActivityContext::handler() const {
  if (handler_ == nullptr)
    throw final_error(
        Error(ErrorCode::invalid_argument, "only an activity whose `run` returns a Task can wait"));
  return *handler_;
}

}  // namespace goakt
