#include "commands/roll_record.h"

#include "exit_codes.h"

#include <utility>

namespace goaktctl {

namespace {

constexpr std::string_view kRollCordon = "cluster roll";

std::optional<RollPosition> roll_position_in(const Json& rules) {
  const Json* const cordon = rules.find("cordons." + std::string(kRollCordon));
  if (cordon == nullptr) return std::nullopt;
  const Json fields = Json::parse(cordon->text("reason")).value_or(Json());
  return RollPosition{fields.text("node"),
                      fields.text("birthdate"),
                      cordon->text("by"),
                      static_cast<std::int64_t>(fields.count("commandDeadline").value_or(0)),
                      fields.text("commandHash"),
                      static_cast<std::size_t>(fields.count("members").value_or(0))};
}

Json roll_cordon(const RollPosition& position) {
  const Json fields = {{"node", position.node},
                       {"birthdate", position.birthdate},
                       {"commandDeadline", position.command_deadline},
                       {"commandHash", position.command_hash},
                       {"members", position.members}};
  return {{"reason", fields.dump()}, {"by", position.run}};
}

tl::unexpected<goakt::admin::CallFailure> displaced_by(const std::optional<RollPosition>& found) {
  return roll_failure(Exit::conflict, "roll-conflict",
                      found ? "another roll is in progress, and is at " + found->node
                            : "the roll has been finished or cancelled elsewhere");
}

}  // namespace

tl::unexpected<goakt::admin::CallFailure> roll_failure(int exit, std::string_view code,
                                                       std::string_view detail,
                                                       std::string_view hint) {
  goakt::admin::CallFailure failure;
  failure.code = failure.title = code;
  failure.detail = detail;
  failure.exit = exit;
  failure.hint = hint;
  Json document{{"title", code}, {"code", code}, {"detail", detail}};
  if (!hint.empty()) document.set("hint", hint);
  failure.document = document.dump();
  return tl::unexpected(std::move(failure));
}

OrFailure<Json> RollRecord::read_rules() {
  auto rules = Session::parse(session_.client().get("/v1/placement-rules"));
  if (!rules) return rules;
  // A restarted node has only its own copy until it has found the other members.
  const std::uint64_t revision = rules->count("revision").value_or(0);
  if (revision < revision_)
    return roll_failure(Exit::not_applied, "stale-rules",
                        "the endpoint has an old copy of the placement rules");
  revision_ = revision;
  return rules;
}

OrFailure<> RollRecord::load() {
  return read_rules().map([this](const Json& rules) { position_ = roll_position_in(rules); });
}

OrFailure<> RollRecord::verify() {
  const auto rules = read_rules();
  if (!rules) return tl::unexpected(rules.error());
  if (const auto found = roll_position_in(*rules); found != position_) return displaced_by(found);
  return {};
}

OrFailure<> RollRecord::store(const std::optional<RollPosition>& next) {
  auto rules = read_rules();
  if (!rules) return tl::unexpected(rules.error());
  // An earlier attempt may have succeeded without a response.
  if (const auto found = roll_position_in(*rules); found != next) {
    if (found != position_) return displaced_by(found);
    if (next)
      (*rules)["cordons"].set(kRollCordon, roll_cordon(*next));
    else
      (*rules)["cordons"].erase(kRollCordon);
    // The node refuses the document if its revision is stale, also with force.
    const auto stored = Session::parse(session_.client().call(
        {"PUT", "/v1/placement-rules?force=true", rules->dump(), "application/json", {}}));
    if (!stored) return tl::unexpected(stored.error());
    revision_ = stored->count("revision").value_or(revision_);
  }
  position_ = next;
  return {};
}

}  // namespace goaktctl
