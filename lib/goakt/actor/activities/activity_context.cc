#include "goakt/actor/activities/activity_context.h"

#include "goakt/actor/internal/reply_slot.h"
#include "goakt/actor/internal/system.h"
#include "goakt/message/trace_parent.h"

#include <string>
#include <string_view>
#include <utility>

namespace goakt {

namespace {

// The end of the hint, which copies of an error and Error::while_doing preserve.
constexpr std::string_view kFinalMark = "another attempt would fail in the same way";

}  // namespace

Error final_error(Error error) {
  if (is_final_error(error)) return error;
  std::string hint(error.hint());
  hint.append(hint.empty() ? "" : "; ").append(kFinalMark);
  return std::move(error).with_hint(std::move(hint));
}

bool is_final_error(const Error& error) {
  return error.hint().ends_with(kFinalMark);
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
