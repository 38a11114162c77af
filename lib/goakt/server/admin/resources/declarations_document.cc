#include "goakt/server/admin/resources/declarations_document.h"

#include "goakt/actor/extension.h"
#include "goakt/base/formats/json_pointer.h"
#include "goakt/base/formats/type_names.h"
#include "goakt/base/names.h"
#include "goakt/base/text.h"
#include "goakt/cluster/placement/io/placed_grain.h"
#include "goakt/config/actors.h"
#include "goakt/server/admin/resources/spawn_body.h"
#include "goakt/server/common/gateway/message_body.h"

#include <algorithm>
#include <array>
#include <chrono>
#include <ranges>
#include <span>
#include <string_view>
#include <utility>
#include <vector>

namespace goakt::admin {

namespace {

using declarations::Declaration;
using declarations::Scale;

constexpr std::size_t kShownDeclarationErrors = 32;
// The members of an entry that a spawn request of the setting `actors` does not have.
constexpr std::array<std::string_view, 6> kScaleMembers = {"count", "each-node", "spread",
                                                           "node",  "placement", "children"};
// The sections of `placement`, each with the scope of its rules.
constexpr std::pair<const char*, const char*> kPlacementSections[] = {
    {"policies", "kind/"}, {"pins", "actor/"}, {"weights", "weight/"}, {"cordons", "cordon/"}};

// Continues after an error, so that several can be reported together.
class DeclarationsReader {
 public:
  explicit DeclarationsReader(const DeclarationsContext& context) : context_(context) {}

  OrProblem<DeclarationsDocument> read(const Json& document) && {
    if (!document.is_object()) refuse("", "must be an object with actors, schedules or placement");
    for (const auto& [key, value] : document.members()) {
      if (key == "actors")
        read_actors("/actors", value, "");
      else if (key == "schedules")
        read_schedules(value);
      else if (key == "placement")
        read_placement(value);
      else
        refuse(json_pointer("", key), "is unknown; a document has actors, schedules and placement");
    }
    read_rules();
    if (!errors_.empty()) return problem(ProblemDetails::invalid(std::move(errors_)));
    return std::move(result_);
  }

 private:
  std::span<const Json> list_at(const std::string& at, const Json& list) {
    if (!list.is_array() && !list.is_null()) refuse(at, "must be a list");
    return list.items();
  }

  void read_actors(const std::string& at, const Json& list, const std::string& parent) {
    std::size_t index = 0;
    for (const Json& entry : list_at(at, list))
      read_entry(at + "/" + std::to_string(index++), entry, parent);
  }

  void read_entry(const std::string& at, const Json& entry, const std::string& parent) {
    if (!entry.is_object()) return refuse(at, "must be an object with a name and a kind");
    Json request = Json::object();
    Json scale = Json::object();
    std::map<std::string, std::string> renamed;
    for (const auto& [key, value] : entry.members()) {
      if (std::ranges::count(kScaleMembers, key) != 0) {
        if (key == "children") continue;
        // An empty variable of a template must not turn numbered actors into a single one.
        if (value.is_null()) refuse(json_pointer(at, key), "has no value");
        scale.set(key, value);
      } else if (auto member = config::spawn_member(key, value, kScaleMembers)) {
        if (member->key != key) renamed["/" + member->key] = "/" + key;
        request.set(member->key, std::move(member->value));
      } else {
        refuse(json_pointer(at, key), member.error().message());
      }
    }
    if (!parent.empty() && request.find("parent") != nullptr)
      refuse(at + "/parent", "is not for an entry of children");
    if (!parent.empty()) request.set("parent", parent);
    Fields fields(request);
    operations::SpawnRequest spawn = read_actor(fields, context_.kinds);
    for (const FieldError& error : fields.finish())
      refuse(at + (renamed.contains(error.pointer) ? renamed[error.pointer] : error.pointer),
             error.detail);
    if (spawn.name.empty() || spawn.kind.empty()) return;
    check_name(at + "/name", spawn.name);
    if (spawn.parent.starts_with('/')) refuse(at + "/parent", "must not begin with a slash");
    for (std::string above = parent.empty() ? spawn.parent : ""; !above.empty();
         above = declarations::parent_of(above))
      check_name(at + "/parent", declarations::last_name_of(above));
    if (scale.is_true("each-node")) {
      if (entry.is_true("relocatable")) refuse(at + "/relocatable", "excludes each-node");
      spawn.options.relocatable = false;
    }
    Result<Declaration> declared = declaration_of(spawn, context_.source);
    if (!declared) return refuse(at + "/dependencies", declared.error().message());
    read_scale(at, scale, !spawn.parent.empty(), *declared);
    const std::string key = spawn.full_name();
    check_members(at, key, *declared);
    if (!result_.actor_pointers.emplace(key, at).second) refuse(at + "/name", "is declared twice");
    result_.actors.emplace(key, *std::move(declared));
    if (const Json* const children = entry.find("children"))
      read_actors(at + "/children", *children, key);
  }

  void check_name(const std::string& at, const std::string& name) {
    if (const Status valid = names::check_user_actor(name); !valid)
      refuse(at, "is invalid: " + valid.error().message());
  }

  void read_scale(const std::string& at, const Json& scale, bool is_child, Declaration& declared) {
    Fields fields(scale);
    const auto count = fields.integer("count", 0, declarations::kMaxActors);
    const bool is_on_each_node = fields.flag("each-node").value_or(false);
    declared.spreads = fields.word("spread", {"zone"}).has_value();
    declared.node = fields.text("node").value_or("");
    const auto word = fields.word("placement", {"rr", "random", "least-load", "hash"});
    for (const Placement each :
         {Placement::round_robin, Placement::random, Placement::least_load, Placement::hash})
      if (word == placement_word(each)) declared.placement = each;
    for (const FieldError& error : fields.finish()) refuse(at + error.pointer, error.detail);

    // Each of these says where the actors run.
    std::string first = is_child                             ? "a parent"
                        : declared.scale == Scale::singleton ? "singleton"
                                                             : "";
    const auto exclude = [&](bool is_set, const std::string& key) {
      if (is_set && !first.empty()) refuse(at + "/" + key, "cannot be combined with " + first);
      if (is_set) first = key;
    };
    exclude(is_on_each_node, "each-node");
    if (count && !is_child && !first.empty())
      refuse(at + "/count", "cannot be combined with " + first);
    exclude(!declared.node.empty(), "node");
    exclude(word.has_value(), "placement");
    exclude(declared.spreads, "spread");
    if (is_on_each_node) declared.scale = Scale::each_node;
    if (count) declared.scale = Scale::counted;
    declared.count = static_cast<std::uint32_t>(count.value_or(0));
  }

  void check_members(const std::string& at, const std::string& key, const Declaration& declared) {
    if (const Kind* const kind = context_.kinds.find(declared.kind); kind != nullptr && kind->grain)
      return refuse(at + "/kind", "is a kind of grain, which its first message activates");
    const auto old = context_.current.find(key);
    if (context_.rules.is_forced ||
        (old != context_.current.end() && old->second.kind == declared.kind &&
         old->second.role == declared.role && old->second.node == declared.node))
      return;
    const auto lacks = [&](const auto& matches) {
      return std::ranges::none_of(context_.rules.hosts, matches);
    };
    if (lacks([&](const cluster::Host& host) { return host.can_run(declared.kind, {}); })) {
      const std::string near = nearest(declared.kind, context_.kinds.names());
      return refuse(at + "/kind", "\"" + declared.kind + "\" is not a kind of any member" +
                                      (near.empty() ? "" : "; did you mean " + near + "?"));
    }
    if (context_.is_clustered && lacks([&](const cluster::Host& host) {
          return host.can_run(declared.kind, declared.role);
        }))
      refuse(at + "/role", "needs --force: no member with the kind " + declared.kind +
                               " has the role \"" + declared.role + "\"");
    if (!declared.node.empty() &&
        lacks([&](const cluster::Host& host) { return cluster::is_named(host, declared.node); }))
      refuse(at + "/node", "needs --force: \"" + declared.node + "\" is not a present member");
  }

  void read_schedules(const Json& list) {
    std::vector<Json::Member> rules;
    std::size_t index = 0;
    for (const Json& entry : list_at("/schedules", list)) {
      const std::string at = "/schedules/" + std::to_string(index++);
      const Json* const name = entry.find("name");
      if (name == nullptr || !name->is_string() || name->text().empty())
        refuse(at + "/name", "is required, and must be a string");
      else if (!result_.rule_pointers.emplace("schedule/" + name->text(), at).second)
        refuse(at + "/name", "is declared twice");
      else
        rules.push_back({name->text(), schedule_rule(at, entry)});
    }
    rules_.set("schedules", Json::object(std::move(rules)));
  }

  // Returns the entry as the document of the placement rules has it.
  Json schedule_rule(const std::string& at, const Json& entry) {
    Json rule = entry;
    for (const char* const key : {"name", "every", "message"}) rule.erase(key);
    if (entry.find("every") != nullptr) {
      std::chrono::milliseconds every{};
      if (!parse_duration(entry.text("every"), every))
        refuse(at + "/every", "must be a duration such as 10s");
      rule.set("everyMs", every.count());
    }
    if (std::ranges::none_of(std::array{"every", "cron", "at"},
                             [&](const char* key) { return entry.find(key) != nullptr; })) {
      refuse(at, "needs one of every, cron and at");
      // Otherwise the rules would complain too, in their own terms.
      rule.set("everyMs", 1);
    }
    if (entry.find("message") == nullptr) return rule;
    if (entry.find("raw") != nullptr) refuse(at + "/raw", "cannot be combined with message");
    const Json wrapped = {{"type", entry.text("type")}, {"message", *entry.find("message")}};
    const std::string text = wrapped.dump();
    auto body = MessageBody::of_operator(text, context_.rules.types);
    const Result<Message> message =
        body ? body->parse_for(nullptr)
             : Result<Message>(fail(ErrorCode::invalid_message, body.error().detail()));
    if (!message)
      refuse(at + "/message", "is invalid: " + message.error().message());
    else if (const Result<std::string> bytes = message->serialize())
      rule.set("type", std::string(message->type_name())).set("raw", base64_encode(*bytes));
    else
      refuse(at + "/message", "cannot be stored: " + bytes.error().message());
    return rule;
  }

  void read_placement(const Json& placement) {
    if (!placement.is_object() && !placement.is_null())
      refuse("/placement", "must be an object with policies, pins, weights or cordons");
    for (const auto& [key, value] : placement.members()) {
      const std::string at = json_pointer("/placement", key);
      const auto* const section = std::ranges::find_if(
          kPlacementSections, [&name = key](const auto& known) { return name == known.first; });
      if (section == std::end(kPlacementSections)) {
        refuse(at, "is unknown; placement has policies, pins, weights and cordons");
        continue;
      }
      if (!context_.is_clustered && !value.members().empty()) refuse(at, "needs a cluster");
      rules_.set(key, value);
      for (const Json::Member& rule : value.members()) {
        const auto grain = key == "pins" ? cluster::grain_of_target(rule.key) : std::nullopt;
        const std::string name = key == "policies" ? names::normalize_type(rule.key)
                                 : grain           ? grain->text()
                                                   : rule.key;
        result_.rule_pointers[section->second + name] = json_pointer(at, rule.key);
      }
    }
  }

  void read_rules() {
    std::vector<FieldError> errors;
    result_.rules = read_rules_document(rules_, context_.rules, errors);
    for (const FieldError& error : errors) {
      std::string at = "/placement" + error.pointer;
      for (const Json::Member& schedule : rules_["schedules"].members()) {
        const std::string entry = json_pointer("/schedules", schedule.key);
        if (error.pointer == entry || error.pointer.starts_with(entry + "/"))
          at = result_.rule_pointers.at("schedule/" + schedule.key) +
               error.pointer.substr(entry.size());
      }
      if (at.ends_with("/everyMs")) at.resize(at.size() - 2);
      refuse(at, error.detail);
    }
  }

  void refuse(const std::string& at, const std::string& detail) {
    if (errors_.size() < kShownDeclarationErrors &&
        std::ranges::count(errors_, at, &FieldError::pointer) == 0)
      errors_.push_back({at, detail});
  }

  const DeclarationsContext& context_;
  Json rules_ = {{"revision", 0}};
  DeclarationsDocument result_;
  std::vector<FieldError> errors_;
};

// Returns the largest unit in which the duration is whole, as in "90s".
std::string declared_duration(std::chrono::nanoseconds duration) {
  const std::int64_t ms = duration / std::chrono::milliseconds(1);
  constexpr std::pair<std::int64_t, const char*> kUnits[] = {
      {3'600'000, "h"}, {60'000, "m"}, {1'000, "s"}};
  for (const auto& [size, unit] : kUnits)
    if (ms % size == 0) return std::to_string(ms / size) + unit;
  return std::to_string(ms) + "ms";
}

Json declared_supervisor(const Supervisor& supervisor) {
  Json json = Json::object();
  if (supervisor.strategy() == SupervisionStrategy::one_for_all)
    json.set("strategy", "one-for-all");
  if (supervisor.timeout().count() >= 0)
    json.set("maxRetries", supervisor.max_retries())
        .set("windowMs", supervisor.timeout() / std::chrono::milliseconds(1));
  const auto add = [&](const std::string& error, Directive directive) {
    constexpr std::array kWords = {"stop", "resume", "restart", "escalate"};
    json["directives"].push_back(
        {{"error", error}, {"directive", kWords.at(static_cast<std::size_t>(directive))}});
  };
  if (const auto any = supervisor.directive_for("*")) add("*", *any);
  for (const auto& [error, directive] : supervisor.directives()) add(error, directive);
  return json;
}

Result<Json> declared_tree(const declarations::Declarations& actors, const std::string& key,
                           bool is_nested, const Kinds& kinds) {
  Json entry = {{"name", declarations::last_name_of(key)}};
  if (!is_nested && key.find('/') != key.npos) entry.set("parent", declarations::parent_of(key));
  GOAKT_TRY(const Json members, declaration_json(actors.at(key), kinds));
  for (const auto& [name, value] : members.members()) entry.set(name, value);
  for (auto below = actors.lower_bound(key + "/");
       below != actors.end() && below->first.starts_with(key + "/"); ++below) {
    if (declarations::parent_of(below->first) != key) continue;
    GOAKT_TRY(Json child, declared_tree(actors, below->first, /*is_nested=*/true, kinds));
    entry["children"].push_back(std::move(child));
  }
  return entry;
}

}  // namespace

Result<Declaration> declaration_of(const operations::SpawnRequest& spawn, std::string source) {
  Declaration declared{.source = std::move(source),
                       .kind = spawn.kind,
                       .role = spawn.options.role,
                       .scale = spawn.singleton ? Scale::singleton : Scale::one};
  GOAKT_TRY(declared.options, declarations::encode_options(spawn.options));
  return declared;
}

OrProblem<DeclarationsDocument> read_declarations_document(const Json& document,
                                                           const DeclarationsContext& context) {
  return DeclarationsReader(context).read(document);
}

Result<Json> declaration_json(const Declaration& declared, const Kinds& kinds) {
  GOAKT_TRY(const SpawnOptions options, declarations::decode_options(declared.options, kinds));
  Json json = {{"kind", declared.kind}};
  if (declared.scale == Scale::singleton) json.set("singleton", true);
  if (declared.scale == Scale::counted) json.set("count", declared.count);
  if (declared.scale == Scale::each_node) json.set("each-node", true);
  if (declared.spreads) json.set("spread", "zone");
  if (!declared.role.empty()) json.set("role", declared.role);
  if (!declared.node.empty()) json.set("node", declared.node);
  if (declared.placement != Placement::local)
    json.set("placement", placement_word(declared.placement));
  if (!options.relocatable && declared.scale != Scale::each_node) json.set("relocatable", false);
  if (options.stashing) json.set("stash", true);
  if (options.init_timeout) json.set("init-timeout", declared_duration(*options.init_timeout));
  if (const auto& passivation = options.passivation) {
    if (passivation->kind() == Passivation::Kind::time_based)
      json.set("passivate-after", declared_duration(passivation->timeout()));
    else if (passivation->kind() == Passivation::Kind::messages_count_based)
      json.set("passivate-messages", passivation->messages());
    else
      json.set("long-lived", true);
  }
  if (options.supervisor) json.set("supervisor", declared_supervisor(*options.supervisor));
  for (const auto& dependency : options.dependencies) {
    GOAKT_TRY(const std::string bytes, dependency->marshal());
    json["dependencies"].push_back(
        {{"type", dependency->type_name()}, {"raw", base64_encode(bytes)}});
  }
  return json;
}

Result<Json> declarations_document(const declarations::Declarations& actors,
                                   const cluster::PlacementRules& rules, const Kinds& kinds) {
  Json document = {{"actors", Json::array()}};
  for (const auto& [key, declared] : actors) {
    if (actors.contains(declarations::parent_of(key))) continue;
    GOAKT_TRY(Json tree, declared_tree(actors, key, /*is_nested=*/false, kinds));
    document["actors"].push_back(std::move(tree));
  }
  Json sections = rules_document(rules);
  for (const auto& [name, rule] : sections["schedules"].members()) {
    Json entry = {{"name", name}};
    for (const auto& [key, value] : rule.members()) {
      if (key == "everyMs")
        entry.set("every",
                  declared_duration(std::chrono::milliseconds(value.integer().value_or(0))));
      else
        entry.set(key, value);
    }
    document["schedules"].push_back(std::move(entry));
  }
  for (const auto& [key, scope] : kPlacementSections)
    if (!sections[key].members().empty()) document["placement"].set(key, sections[key]);
  return document;
}

}  // namespace goakt::admin
