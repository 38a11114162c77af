#include "requests/receiver.h"

#include "exit_codes.h"
#include "goakt/base/formats/percent_encoding.h"
#include "goakt/base/grain_id.h"
#include "goakt/base/text.h"
#include "output/text.h"
#include "requests/query.h"
#include "session.h"

#include <algorithm>
#include <map>
#include <span>
#include <string_view>
#include <utility>
#include <variant>

namespace goaktctl {

namespace {

constexpr std::string_view kReceiverSource = "@receiver";

// Returns true for A/B, unless a prefix says what it is.
bool may_be_either(std::string_view name) {
  const auto slash = name.find('/');
  return slash != 0 && slash != std::string_view::npos && slash + 1 != name.size() &&
         plain_name(name) == name && plain_id("grain", name) == name && !is_actor_address(name);
}

// Sends each GET once, however many of the names of a command need it.
class NameLookups {
 public:
  explicit NameLookups(Session& session) : session_(session) {}

  const tl::expected<Json, goakt::admin::CallFailure>& get(const std::string& target) {
    auto known = responses_.find(target);
    if (known == responses_.end())
      known = responses_.emplace(target, Session::parse(session_.client().get(target))).first;
    return known->second;
  }

 private:
  Session& session_;
  std::map<std::string, tl::expected<Json, goakt::admin::CallFailure>> responses_;
};

// Asks the other members only about a kind that the node of the endpoint does not have.
tl::expected<bool, goakt::admin::CallFailure> is_kind_of_grains(NameLookups& lookups,
                                                                std::string_view kind) {
  const auto& own = lookups.get("/v1/kinds");
  if (!own) return tl::unexpected(own.error());
  for (const Json& each : own->items("items"))
    if (goakt::equal_ignoring_case(each.text("name"), kind)) return each.text("type") == "grain";
  const auto& other = lookups.get(item_target("/v1/kinds", kind));
  if (other) return other->text("type") == "grain";
  if (other.error().exit == Exit::not_found) return false;
  return tl::unexpected(other.error());
}

std::optional<int> resolve_receiver(Session& session, NameLookups& lookups, std::string& name) {
  if (const auto grain = goakt::GrainId::from_text(plain_name(name)); grain && grain->validate()) {
    name = grain->text();
    return std::nullopt;
  }
  if (!may_be_either(name)) return std::nullopt;
  // The datacenter of a child follows the child's name, so this can only be a grain.
  if (const goakt::GrainId grain(name); grain.has_datacenter()) {
    name.insert(0, goakt::GrainId::kTextPrefix);
    return std::nullopt;
  }
  const std::string head = name.substr(0, name.find('/'));
  const auto is_grain = is_kind_of_grains(lookups, head);
  if (!is_grain) return session.report(is_grain.error());
  if (!*is_grain) return std::nullopt;
  const std::string grain = goakt::name_word("grain", name);
  // Without an actor that is called like the kind, none of its grains can be taken for a child.
  auto child = lookups.get(session.with_node(exact_actor_target(head)));
  if (child || child.error().exit == Exit::conflict)
    child = lookups.get(session.with_node(exact_actor_target(name)));
  if (!child && child.error().exit != Exit::not_found) {
    child.error().hint = "for the grain, write " + grain + ", which needs no lookup";
    return session.report(child.error());
  }
  if (child)
    return session.fail(Exit::conflict, "ambiguous-name",
                        in_quotes(name) + " is both a grain and the child of an actor",
                        "write " + grain + " or " + goakt::name_word("actor", name));
  name.insert(0, goakt::GrainId::kTextPrefix);
  return std::nullopt;
}

// The dead letters of messages to another datacenter are those of this one.
bool takes_other_datacenters(const Command& command) {
  return command.noun == "ask" || command.noun == "send" || command.noun == "deadletter";
}

int refuse_datacenter(Session& session, const goakt::GrainId& grain) {
  return session.usage("only ask and send accept a datacenter after the kind of a grain",
                       "use --dc " + grain.datacenter() + " and " +
                           goakt::hint_word("grain", grain.without_datacenter().to_string()));
}

// The name of a grain may contain '@', so KIND/bob@nyc is valid, but is probably not what was
// meant. An email address causes no request, because the name of a datacenter has no dot.
void warn_of_datacenter_in_name(const Command& command, Session& session, NameLookups& lookups,
                                const goakt::GrainId& grain) {
  const std::string name = grain.name();
  const auto at = name.rfind('@');
  if (at == std::string::npos || grain.has_datacenter() || session.quiet()) return;
  const std::string place = name.substr(at + 1);
  const goakt::GrainId meant = goakt::GrainId(grain.kind(), name.substr(0, at));
  if (!meant.in_datacenter(place).validate()) return;
  const auto& known = lookups.get("/v1/dcs");
  const auto is_place = [&](const Json& datacenter) { return datacenter.text("name") == place; };
  if (!known || std::ranges::none_of(known->items("items"), is_place)) return;
  session.info("warning: " + in_quotes(name) + " is the whole name of this grain; for " +
               meant.name() + " in the datacenter " + place + ", write " +
               (takes_other_datacenters(command)
                    ? goakt::hint_word("grain", meant.in_datacenter(place).to_string())
                    : "--dc " + place + " " + goakt::hint_word("grain", meant.to_string())));
}

}  // namespace

Flag receiver_argument(std::string& name, bool required) {
  return {"NAME", &name, "an actor (NAME, PARENT/NAME or its address) or a grain (KIND/NAME)",
          required, kReceiverSource};
}

Flag receivers_argument(std::vector<std::string>& names) {
  return {"NAME", &names, "actors (NAME or PARENT/NAME) and grains (KIND/NAME)", true,
          kReceiverSource};
}

void read_name_words(const Command& command) {
  for (const Flag& flag : command.flags) {
    auto* const* list = std::get_if<std::vector<std::string>*>(&flag.target);
    if (list && flag.completes == "@node")
      **list = node_names(**list);
    else
      for (std::string& word : flag.texts()) word = from_name_word(flag.completes, word);
  }
}

std::optional<int> resolve_receivers(const Command& command, Session& session) {
  NameLookups lookups(session);
  for (const Flag& flag : command.flags) {
    const bool takes_actors = flag.completes == kReceiverSource;
    if (!takes_actors && flag.completes != "@grain" && flag.completes != "@state") continue;
    for (std::string& name : flag.texts()) {
      if (const auto exit = takes_actors ? resolve_receiver(session, lookups, name) : std::nullopt)
        return exit;
      const goakt::GrainId grain(plain_grain_id(name));
      if ((takes_actors && !is_grain_text(name)) || !grain.validate()) continue;
      if (grain.has_datacenter() && !takes_other_datacenters(command))
        return refuse_datacenter(session, grain);
      warn_of_datacenter_in_name(command, session, lookups, grain);
    }
  }
  return std::nullopt;
}

}  // namespace goaktctl
