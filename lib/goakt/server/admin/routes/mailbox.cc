#include "goakt/server/admin/routes/mailbox.h"

#include "goakt/actor/inspection/mailbox_view.h"
#include "goakt/base/formats/counted.h"
#include "goakt/server/admin/resources/actor_json.h"
#include "goakt/server/admin/resources/visibility.h"
#include "goakt/server/common/fields.h"
#include "goakt/server/common/query.h"

#include <chrono>
#include <cstdint>
#include <fmt/format.h>
#include <utility>

namespace goakt::admin {

namespace {

constexpr std::chrono::seconds kHandlerPatience{3};

// `outcome` says what becomes of the request.
Error stuck_in_handler(const Pid& actor, const std::string& name, std::string_view outcome) {
  return Error(ErrorCode::request_timeout,
               fmt::format("{} is in a handler that has not returned, with {} in its mailbox; {}",
                           name, counted(actor.mailbox_depth(), "message"), outcome))
      .with_hint("see where it is with goaktctl debug stacks");
}

tl::unexpected<ProblemDetails> mailbox_problem(const Error& error, const Pid& actor,
                                               const std::string& name) {
  if (error.is(ErrorCode::invalid_instance))
    return problem(Problem::feature_disabled, error.message());
  if (!error.is(ErrorCode::request_timeout)) return problem(error);
  return problem(stuck_in_handler(actor, name, "the mailbox has not been read or changed"));
}

Json waiting_message_json(const WaitingMessage& message, const schema::CurrentTypes& types) {
  Json json;
  json.set("kind", "WaitingMessage").set("type", message.type).set("ask", message.is_ask);
  if (!message.sender.empty()) json.set("from", message.sender);
  if (message.age) json.set("ageSeconds", std::chrono::duration<double>(*message.age).count());
  if (message.body) json.set_raw("message", schema::json_from_message(*types.get(), message.body));
  return json;
}

std::string purge_summary(const Purge& purge, const std::string& name) {
  return fmt::format("would purge the mailbox of {}: {} for replay, {} canceled, {} lost", name,
                     counted(purge.replayable, "dead letter"), counted(purge.asks, "ask"),
                     counted(purge.lost, "message"));
}

tl::unexpected<ProblemDetails> purge_refusal(const Purge& purge, const std::string& name) {
  return problem(Problem::wrong_state,
                 fmt::format("{} of {} could not be replayed: too large, or more than the dead "
                             "letters have room for; nothing was purged",
                             counted(purge.lost, "message"), name),
                 "purge one --type at a time and replay those, or pass --accept-losses");
}

// A type that matches nothing is probably misspelt.
OrProblem<Purge> checked_purge(const Pid& actor, const std::string& name,
                               const PurgeOptions& options) {
  const auto purge = purge_mailbox(actor, options, kHandlerPatience);
  if (!purge) return mailbox_problem(purge.error(), actor, name);
  if (!options.type.empty() && purge->replayable + purge->asks + purge->lost == 0)
    return problem(Problem::not_found,
                   fmt::format("no message of the type {} waits for {}", options.type, name),
                   "goaktctl mailbox list shows the types");
  return *purge;
}

}  // namespace

HandlerResult get_mailbox(const Request& request, const Pid& actor, const std::string& name,
                          const schema::CurrentTypes& types) {
  const auto limit = query_number(request, "limit", 20, 1, 1'000);
  if (!limit) return problem(limit.error());
  const bool bodies = query_flag(request, "bodies");
  if (bodies && !may_read_payloads(request.role))
    return problem(Problem::forbidden, "the bodies of messages need the role operator");
  const auto view = view_mailbox(actor, static_cast<std::size_t>(*limit), bodies, kHandlerPatience);
  if (!view) return mailbox_problem(view.error(), actor, name);
  Json items = Json::array();
  for (const WaitingMessage& message : view->first) {
    const std::size_t position = items.items().size() + 1;
    items.push_back(std::move(waiting_message_json(message, types).set("position", position)));
  }
  Json by_type = Json::array();
  std::uint64_t total = 0;
  for (const auto& [type, count] : view->types) {
    by_type.push_back({{"type", type}, {"count", count}});
    total += count;
  }
  Json json = list_json(std::move(items));
  json.set("total", total).set("byType", std::move(by_type));
  return json_response(json);
}

Prepared plan_purge(const Request& request, const Pid& actor, const std::string& name) {
  const auto body = Json::parse(request.body);
  if (!body) return problem(body.error());
  Fields fields(*body);
  using Mode = PurgeOptions::Mode;
  const PurgeOptions options{
      .type = fields.text("type").value_or(""),
      .mode = fields.flag("acceptLosses").value_or(false) ? Mode::accept_losses : Mode::lossless};
  if (auto errors = fields.finish(); !errors.empty())
    return problem(ProblemDetails::invalid(std::move(errors)));
  PlannedChange change{"mailbox.purge", name, {}, {}};
  if (request.dry_run) {
    const auto plan = checked_purge(actor, name, {options.type, Mode::count});
    if (!plan) return problem(plan.error());
    if (plan->lost != 0 && options.mode == Mode::lossless) return purge_refusal(*plan, name);
    change.summary = purge_summary(*plan, name);
    return change;
  }
  change.run = [actor, name, options]() -> HandlerResult {
    const auto purge = checked_purge(actor, name, options);
    if (!purge) return problem(purge.error());
    if (!purge->is_done) return purge_refusal(*purge, name);
    Json json;
    json.set("kind", "Purge").set("name", name).set("deadLetters", purge->replayable);
    json.set("asks", purge->asks).set("lost", purge->lost);
    return json_response(json);
  };
  return change;
}

Status suspend_actor(const Pid& actor, const Request& request) {
  Status held = hold_messages(
      actor, fmt::format("{} by {}", error_text(ErrorCode::suspended), request.caller),
      kHandlerPatience);
  if (held || !held.error().is(ErrorCode::request_timeout)) return held;
  return unexpected(
      stuck_in_handler(actor, full_path(actor), "it will be suspended when that returns"));
}

}  // namespace goakt::admin
