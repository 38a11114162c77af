#include "flag_rules.h"

#include "command.h"
#include "goakt/base/formats/plain_text.h"
#include "output/text.h"
#include "requests/query.h"
#include "session.h"

#include <algorithm>
#include <string>
#include <utility>
#include <variant>
#include <vector>

namespace goaktctl {

namespace {

// The text of a usage error, or nothing.
using Refusal = std::optional<std::string>;

constexpr std::pair<std::string_view, std::string_view> kExclusiveFlags[] = {
    {"--token", "--token-file"},
    {"--cacert", "--insecure-skip-verify"},
    {"--detach", "--wait-timeout"},
    {"--watch", "--require-match"},
    {"--follow", "--require-match"}};
constexpr std::string_view kCommaSeparatedFlags[] = {"--filter", "--kind", "--type"};
constexpr std::string_view kTableFlags[] = {"--columns", "--no-headers", "--no-trunc", "--color"};
constexpr std::string_view kTlsFlags[] = {"--tls", "--cacert",      "--cert",
                                          "--key", "--server-name", "--insecure-skip-verify"};

// Returns the first of the names that is given, or an empty text.
std::string first_given(const auto& names, const GivenNames& given) {
  for (const std::string_view name : names)
    if (given.contains(name)) return std::string(name);
  return {};
}

std::string exclusion(std::string_view one, std::string_view other) {
  return std::string(one) + " and " + std::string(other) + " exclude each other";
}

std::string no_effect(std::string_view name, const Command& command, bool depends_on_arguments) {
  return std::string(name) + " cannot be used with " + command.path() +
         (depends_on_arguments ? " and these arguments" : "") + ": it would have no effect";
}

bool is_zero(const Flag& flag) {
  if (auto* const* number = std::get_if<std::int64_t*>(&flag.target)) return **number == 0;
  return std::get<std::chrono::milliseconds*>(flag.target)->count() == 0;
}

// Commands would take these values for omitted ones.
Refusal check_value(const Flag& flag) {
  const std::string name(long_name(flag.names));
  if (flag.refuses_zero && is_zero(flag)) return name + " must be greater than 0";
  for (const std::string& text : flag.texts()) {
    if (lacks_name(flag.completes, text)) return name + " must not be empty after " + text;
    const bool is_list =
        flag.completes == "@node" || std::ranges::count(kCommaSeparatedFlags, name) != 0;
    if (is_list && goakt::has_empty_item(text)) return name + " has an empty item";
  }
  return std::nullopt;
}

Refusal check_own_flags(const Command& command, const GivenNames& given) {
  std::vector<std::string> chosen;
  for (const auto& names : command.alternatives)
    if (const std::string name = first_given(names, given); !name.empty()) chosen.push_back(name);
  if (chosen.size() > 1) return exclusion(chosen[0], chosen[1]);
  for (const Flag& flag : command.flags) {
    const std::string_view name = long_name(flag.names);
    if (!given.contains(name)) continue;
    if (const std::string other = first_given(flag.excludes, given); !other.empty())
      return exclusion(name, other);
    if (!flag.needs.empty() && first_given(flag.needs, given).empty()) {
      std::string needs;
      for (const std::string_view need : flag.needs)
        needs.append(needs.empty() ? "" : " or ").append(need);
      return std::string(name) + " requires " + needs;
    }
    if (Refusal refusal = check_value(flag)) return refusal;
  }
  return std::nullopt;
}

Refusal check_format(const Uses& uses, const GivenNames& given, Session& session) {
  if (const std::string name = first_given(kTableFlags, given);
      !name.empty() && !session.out().is_table())
    return name + " applies only to the formats table and wide";
  if (!given.contains("--output")) return std::nullopt;
  const std::string format = session.settings().text("output");
  const std::string flag = "--output " + format;
  if (given.contains("--jq") && format != "json" && format != "ndjson")
    return exclusion("--jq", flag);
  if (given.contains("--watch") && format == "name") return exclusion("--watch", flag);
  if ((format == "name" && uses.prints < Prints::names) ||
      (format == "wide" && uses.prints < Prints::table))
    return flag + " cannot be used, because the result is not a table";
  return std::nullopt;
}

Refusal check_uses(const Command& command, const GivenNames& given, Session& session) {
  const Uses uses = command.parsed_uses();
  if (uses.shows_settings) return std::nullopt;
  if (const std::string name = first_given(uses.unused_flags, given); !name.empty())
    return no_effect(name, command, true);
  for (const SettingRow& row : setting_rows())
    if (const std::string_view name = long_name(row.flags);
        given.contains(name) && !applies(row, uses))
      return no_effect(name, command, applies(row, command.uses()));
  for (const auto& [one, other] : kExclusiveFlags)
    if (given.contains(one) && given.contains(other)) return exclusion(one, other);
  if (const std::string name = first_given(kTlsFlags, given);
      !name.empty() && !session.has_tls_endpoint())
    return name + " requires an https:// endpoint";
  return check_format(uses, given, session);
}

}  // namespace

bool lacks_name(std::string_view source, std::string_view value) {
  if (!source.starts_with('@') || source == "@file" || source == "@directory") return false;
  if (source == "@receiver") return lacks_name("@actor", value) || lacks_name("@grain", value);
  const std::string noun(source == "@grain-kind" ? "kind" : source.substr(1));
  return value == noun + "/" || value == noun + "%/";
}

void warn_of_unknown_kinds(const Command& command, Session& session) {
  if (command.uses().makes_changes || session.quiet() || !session.out().is_empty()) return;
  for (const Flag& flag : command.flags) {
    if (flag.names != "--kind" || flag.texts().empty()) continue;
    for (const std::string& kind : goakt::split_list(flag.texts().front()))
      if (const auto known = session.client().get(item_target("/v1/kinds", kind));
          !known && known.error().code == "kind-not-found")
        session.info("warning: no kind " + in_quotes(kind) + " is registered; see goaktctl kinds");
  }
}

bool applies(const SettingRow& row, const Uses& uses) {
  const std::string_view key = row.key;
  if (key == "quiet") return true;  // Every command may warn about the contexts file.
  if (key == "config") return uses.sends_requests || uses.reads_contexts;
  if (key == "context") return uses.sends_requests || uses.selects_context;
  if (key == "verbose" || std::string_view(row.group) == "Connection") return uses.sends_requests;
  if (key == "output" || key == "jq" || key == "require-match")
    return uses.prints >= Prints::document;
  if (key == "color" || key == "no-trunc") return uses.prints >= Prints::tree;
  if (key == "columns" || key == "no-headers") return uses.prints >= Prints::table;
  if (key == "dry-run" || key == "yes") return uses.makes_changes;
  if (key == "wait-timeout") return uses.waits;
  return key == "detach" && uses.detaches;
}

std::optional<int> refuse_unused_flags(const Command& command, GivenNames given, Session& session) {
  for (const SettingRow& row : setting_rows())
    if (session.settings().at(row.key).origin == Origin::flag) given.insert(long_name(row.flags));
  Refusal refusal = check_own_flags(command, given);
  if (!refusal) refusal = check_uses(command, given, session);
  if (!refusal) return std::nullopt;
  return session.usage(*refusal, command.usage_hint.empty()
                                     ? "see: goaktctl " + command.path() + " --help"
                                     : std::string(command.usage_hint));
}

}  // namespace goaktctl
