#include "command.h"
#include "exit_codes.h"
#include "goakt/base/text.h"
#include "guesses.h"
#include "help_text.h"
#include "output/table.h"
#include "output/text.h"
#include "session.h"

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <filesystem>
#include <fstream>
#include <memory>

namespace goaktctl {

namespace {

std::string exit_code_table() {
  Table table({{"CODE", true}, {"NAME"}, {"MEANING"}});
#define GOAKT_X(name, code, word, when) table.add({#code, word, when});
  GOAKTCTL_EXIT_CODES(GOAKT_X)
#undef GOAKT_X
  return table.render(std::nullopt, true) +
         "\nAfter 6, a script can run the same command again: no node has executed any part of "
         "it.\n"
         "After 7, a write may have been executed, or may still be. Look at the state first, or\n"
         "retry in a way that is safe: --if-absent, --if-exists, or the same --idempotency-key.\n"
         "\nIf a command fails in several ways, the first code in this order is returned:\n7, 5, "
         "6, 3, 4, 9, 8, 12, 13, 11, 10, 1.\n";
}

std::string environment_table() {
  Table table({{"VARIABLE"}, {"MEANING"}});
  for (const SettingRow& row : setting_rows())
    if (*row.variable) table.add({row.variable, "same as " + std::string(row.flags)});
  table.add({"XDG_RUNTIME_DIR", "directory in which the socket of the user's node is searched"});
  table.add({"XDG_CONFIG_HOME", "directory of goaktctl/config.toml (default: ~/.config)"});
  table.add({"XDG_CACHE_HOME", "directory in which completion caches names for 5 s"});
  table.add(
      {"NO_COLOR, CLICOLOR_FORCE, TERM=dumb", "disable or force colors, unless --color is given"});
  return table.render(std::nullopt, true);
}

constexpr const char* kJq =
    "--jq EXPR filters the output of -o json with the jq language. Strings are\n"
    "printed without quotes, other results as compact JSON, one result per line.\n\n"
    "  goaktctl ls --jq '.items[].name'\n"
    "  goaktctl ls --jq '[.items[] | select(.metrics.mailbox > 100)] | length'\n"
    "  goaktctl events -f --jq 'select(.type == \"actor.suspended\") | .actor'\n\n"
    "A list is a single document with its items; streams are filtered object by object. An\n"
    "invalid expression exits with 2. An empty result exits with 0, or with 3 if\n"
    "--require-match is given.\n";

constexpr const char* kFilters =
    "-l TERMS selects objects on the node. Terms are separated by commas, and all of them must\n"
    "match:\n\n"
    "  kind=order  kind!=x  name~^ord  node=...  state=suspended  metrics.mailbox>1000\n\n"
    "  goaktctl ls -l 'kind=order,metrics.mailbox>1000'\n"
    "  goaktctl ls -l 'state=suspended' -o name | xargs -r goaktctl reinstate\n";

constexpr const char* kJson =
    "With -o json, every command prints JSON: an object for a single thing, {\"items\": [...]}\n"
    "for a list, with \"next\" if there are more items. -o ndjson prints one object per line, as\n"
    "streams always do. Times are RFC 3339 in UTC, durations carry their unit in the name\n"
    "(timeoutMs), and unknown values are omitted. \"goaktctl api /v1/schemas/KIND\" prints the\n"
    "JSON Schema of an object.\n\n"
    "Errors are printed to stderr; with -o json, ndjson or yaml as a problem document (RFC 9457)\n"
    "with the members code, detail, hint and requestId. The code determines the exit code; see\n"
    "\"goaktctl help exit-codes\".\n";

constexpr const char* kContexts =
    "A context is a named set of connection settings in ~/.config/goaktctl/config.toml:\n\n"
    "  current-context = \"prod\"\n"
    "  [context.prod]\n"
    "  endpoints  = [\"https://n1.example:4258\", \"https://n2.example:4258\"]\n"
    "  token-file = \"~/.config/goaktctl/prod.token\"\n"
    "  cacert     = \"/etc/goakt/ca.pem\"\n"
    "  color-hint = \"red\"        # shown in confirmation prompts\n"
    "  confirm    = \"type-name\"  # confirm destructive commands: none, yes-no or type-name\n\n"
    "  goaktctl context set prod endpoints=https://n1.example:4258\n"
    "  goaktctl context use prod        # goaktctl context use - switches back\n"
    "  goaktctl context show --effective\n\n"
    "Flags take precedence over environment variables, these over the context, and the context\n"
    "over defaults.\n";

std::string topic_text(const std::string& topic) {
  if (topic == "flags") return global_flags_help();
  if (topic == "exit-codes") return exit_code_table();
  if (topic == "environment") return environment_table();
  if (topic == "jq") return kJq;
  if (topic == "filters") return kFilters;
  if (topic == "json") return kJson;
  return topic == "contexts" ? kContexts : "";
}

const std::vector<std::string>& topics() {
  static const std::vector<std::string> words = {"flags",   "exit-codes", "environment", "jq",
                                                 "filters", "json",       "contexts"};
  return words;
}

int print_help(Session& session, const std::vector<std::string>& words) {
  const std::vector<Command> commands = all_commands();
  if (words.empty()) {
    session.out().raw(root_help());
    return Exit::ok;
  }
  if (const std::string text = topic_text(words[0]); !text.empty()) {
    session.out().raw(text);
    return Exit::ok;
  }
  std::vector<std::string> known = topics();
  for (const Command& command : commands) {
    const bool is_named = command.noun == words[0] &&
                          (command.verb.empty() || (words.size() > 1 && command.verb == words[1]));
    if (is_named) {
      session.out().raw(command_help(command));
      return Exit::ok;
    }
    if (!command.is_hidden()) known.emplace_back(command.noun);
  }
  if (std::find(known.begin(), known.end(), words[0]) != known.end()) {
    session.out().raw(noun_help(words[0], commands));
    return Exit::ok;
  }
  std::string near = commands_meant_by(words[0], words.size() > 1 ? words[1] : "", commands);
  if (near.empty()) near = goakt::nearest(words[0], known);
  return session.usage(
      "there is no command or help topic " + in_quotes(words[0]),
      near.empty() ? "help topics: flags, exit-codes, environment, jq, filters, json, contexts"
                   : "did you mean " + near + "?");
}

// Prints the man page of goaktctl, or writes all man pages to a directory.
int write_man(Session& session, const std::string& folder) {
  const std::vector<Command> commands = all_commands();
  if (folder.empty()) {
    session.out().raw(man_page(commands));
    return Exit::ok;
  }
  std::error_code failed;
  std::filesystem::create_directories(folder, failed);
  const auto write = [&](const std::string& name, const std::string& text) {
    std::ofstream out(folder + "/" + name);
    out << text;
    return static_cast<bool>(out.flush());
  };
  bool good = write("goaktctl.1", man_page(commands));
  for (const std::string& word : man_nouns(commands))
    good = good && write("goaktctl-" + word + ".1", man_page(word, commands));
  if (good) return Exit::ok;
  return session.fail(Exit::failed, "failed", folder + ": " + std::strerror(errno));
}

}  // namespace

std::vector<Command> help_commands() {
  auto words = std::make_shared<std::vector<std::string>>();
  auto folder = std::make_shared<std::string>();
  Command man = {
      .noun = "__man",
      .summary = "Write the man pages",
      .flags = {{"DIR", folder.get(), "output directory"}},
      .run = [folder](Session& session) -> int { return write_man(session, *folder); },
      .prints = Prints::text,
  };
  Command docs = {
      .noun = "__docs",
      .summary = "Write docs/reference/goaktctl.md",
      .run = [](Session& session) -> int {
        session.out().raw(reference_markdown(all_commands()));
        return Exit::ok;
      },
      .prints = Prints::text,
  };
  return {
      {
          .noun = "help",
          .summary = "Show help for a command or a topic",
          .examples = {"goaktctl help exit-codes", "goaktctl help ls"},
          .flags =
              {{"TOPIC", words.get(),
                "a command, or one of flags, exit-codes, environment, jq, filters, json, contexts",
                false, "flags|exit-codes|environment|jq|filters|json|contexts"}},
          .run = [words](Session& session) -> int { return print_help(session, *words); },
          .prints = Prints::text,
      },
      std::move(man),
      std::move(docs)};
}

}  // namespace goaktctl
