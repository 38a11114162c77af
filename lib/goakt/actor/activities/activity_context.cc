#include "goakt/actor/activities/activity_context.h"

#include "goakt/actor/activities/postponement.h"
#include "goakt/actor/internal/reply_slot.h"
#include "goakt/actor/internal/system.h"
#include "goakt/message/trace_parent.h"

#include <string>
#include <string_view>
#include <utility>

namespace goakt {

namespace {

// The types of wrapped errors, which each operation on an error preserves.
constexpr const char* kFinalMark = "goakt.Final";
constexpr const char* kPostponementMark = "goakt.Postponement";

bool has_mark(const Error* error, std::string_view mark) {
  return error != nullptr && (error->type_name() == mark || has_mark(error->cause(), mark));
}

}  // namespace

Error final_error(Error error) {
  return std::move(error).and_also(Error::user(kFinalMark, {}));
}

bool is_final_error(const Error& error) {
  return has_mark(&error, kFinalMark);
}

Error internal::postponement(Error error) {
  return std::move(error).and_also(Error::user(kPostponementMark, {}));
}

bool internal::is_postponement(const Error& error) {
  return has_mark(&error, kPostponementMark) && !is_final_error(error);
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
  const auto trace = TraceParent::of(context());
  return trace ? log.with({{"traceId", trace->trace_id_text()}}) : log;
}

ReceiveContext& ActivityContext::handler() const {
  if (handler_ == nullptr)
    throw final_error(
        Error(ErrorCode::invalid_argument, "only an activity whose `run` returns a Task can wait"));
  return *handler_;
}

}  // namespace goakt
