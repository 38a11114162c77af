#include "cli.h"

#include "command.h"
#include "completion.h"
#include "datacenter_flag.h"
#include "exit_codes.h"
#include "flag_rules.h"
#include "goakt/base/text.h"
#include "guesses.h"
#include "help_text.h"
#include "node_flag.h"
#include "output/text.h"
#include "requests/receiver.h"
#include "session.h"
#include "word_rules.h"

#include <CLI/CLI.hpp>

#include <algorithm>
#include <map>
#include <set>

// The only file that includes CLI11, which takes four seconds to compile. Exit codes and most error
// texts are not those of CLI11.

namespace goaktctl {

namespace {

void add_flag(CLI::App& app, const Flag& flag) {
  const std::string names(flag.names);
  const std::string help(flag.help);
  CLI::Option* option = nullptr;
  if (auto* const* target = std::get_if<bool*>(&flag.target)) {
    const std::string long_name = names.substr(names.rfind("--") + 2);
    const std::string negative = long_name.starts_with("no-") ? "" : ",!--no-" + long_name;
    option = app.add_flag(names + negative, **target, help);
  } else if (auto* const* text = std::get_if<std::string*>(&flag.target)) {
    option = app.add_option(names, **text, help);
  } else if (auto* const* number = std::get_if<std::int64_t*>(&flag.target)) {
    // CLI11 would read 010 as 8, and a number that is too large as the largest.
    option = app.add_option_function<std::string>(
        names,
        [names, count = *number](const std::string& value) {
          const auto parsed = parse_whole_number(value);
          if (!parsed)
            throw CLI::ValidationError(names,
                                       in_quotes(value) + " is not a whole number (0 to 2^63 - 1)");
          *count = *parsed;
        },
        help);
  } else if (auto* const* list = std::get_if<std::vector<std::string>*>(&flag.target)) {
    option = app.add_option(names, **list, help);
    // Otherwise the flag would take all following arguments as values.
    if (!flag.is_argument()) option->allow_extra_args(false);
  } else {
    auto* const duration = std::get<std::chrono::milliseconds*>(flag.target);
    option =
        app.add_option_function<std::string>(
               names,
               [duration](const std::string& value) {
                 if (!goakt::parse_duration(value, *duration))
                   throw CLI::ValidationError(
                       in_quotes(value) + " is not a duration (examples: 250ms, 5s, 2m, 1h30m)");
               },
               help)
            ->type_name("DURATION");
  }
  if (flag.required) option->required();
}

// Returns the first two words that are neither flags nor values of global flags: noun and verb, or
// a command of one word and its first argument.
std::vector<std::string> leading_words(int argc, char** argv) {
  std::vector<std::string> words;
  for (int i = 1; i < argc && words.size() < 2; ++i) {
    const std::string word = argv[i];
    if (!word.starts_with('-')) {
      words.push_back(word);
      continue;
    }
    for (const SettingRow& row : setting_rows()) {
      const std::string names = std::string(row.flags) + ",";
      if (row.takes_value() &&
          (names.starts_with(word + ",") || names.find("," + word + ",") != std::string::npos))
        ++i;
    }
  }
  words.resize(2);
  return words;
}

GivenNames given_names(const CLI::App& parsed, const Command& command) {
  GivenNames given;
  for (const Flag& flag : command.flags)
    if (const std::string_view name = long_name(flag.names); parsed.count(std::string(name)) != 0)
      given.insert(name);
  return given;
}

// Returns the flags that can be the cause of an error about a field of a request.
GivenNames flags_of_request(const Command& command, const GivenFlags& global) {
  GivenNames names;
  for (const Flag& flag : command.flags) names.insert(long_name(flag.names));
  for (const SettingRow& row : setting_rows())
    if (global.contains(row.key)) names.insert(long_name(row.flags));
  return names;
}

// The type of a result is known only when it is printed, but a typo should prevent the change.
std::optional<int> check_columns_of_change(const Command& command, Session& session) {
  if (!command.parsed_uses().makes_changes) return std::nullopt;
  for (const std::string& name : session.out().options().columns)
    if (!is_any_column(name))
      return session.usage("--columns: " + in_quotes(name) + " is not a column or a field");
  return std::nullopt;
}

int report_unknown_column(const Command& command, Session& session) {
  const auto& [name, hint] = *session.out().unknown_column();
  const std::string error =
      "--columns: " + in_quotes(name) + " is not a column or a field of this result";
  // A usage error would say that nothing has happened.
  if (command.parsed_uses().makes_changes && !session.settings().on("dry-run"))
    return session.fail(Exit::failed, "failed", error + ", but the command was executed", hint);
  return session.usage(error, hint);
}

class CommandLine {
 public:
  CommandLine(std::vector<Command> commands, int argc, char** argv)
      : commands_(std::move(commands)), words_(leading_words(argc, argv)) {
    root_.fallthrough();  // accepts global flags anywhere; inherited by subcommands added later
    root_.set_help_flag("-h,--help");
    root_.allow_extras();  // unknown_word() reports them with a suggestion
    for (const SettingRow& row : setting_rows()) add_global(row);
    // Only commands that can match are added: adding all of them takes milliseconds, and CLI11
    // would mistake an actor name that equals a command for that command.
    const bool is_verb_known =
        std::any_of(commands_.begin(), commands_.end(), [&](const Command& command) {
          return command.noun == words_[0] && !command.verb.empty() && command.verb == words_[1];
        });
    for (const Command& command : commands_)
      if (command.noun == words_[0] && (!is_verb_known || command.verb == words_[1])) add(command);
  }

  int run(int argc, char** argv) {
    const Command* const named = leaves_.size() == 1 ? leaves_.begin()->second : nullptr;
    if (const auto refusal = check_words({argv + 1, argv + argc}, named))
      return Session(given_).usage(
          *refusal, "see: goaktctl " + (named ? named->path() + " " : "") + "--help");
    try {
      root_.parse(argc, argv);
    } catch (const CLI::CallForHelp&) {
      Session session(given_);
      if (!leaves_.contains(innermost()))
        if (const auto unknown = unknown_word(session)) return *unknown;
      return print_help(session);
    } catch (const CLI::ParseError& error) {
      Session session(given_);
      if (const auto unknown = unknown_word(session)) return *unknown;
      return session.usage(error.what(), "see: goaktctl " + path_of(innermost()) + "--help");
    }
    Session session(given_);
    if (const auto unknown = unknown_word(session)) return *unknown;
    const CLI::App* chosen = innermost();
    const auto leaf = leaves_.find(chosen);
    if (leaf == leaves_.end()) {
      if (chosen == &root_) return print_help(session);
      return session.usage(chosen->get_name() + " requires a subcommand",
                           "see: goaktctl " + path_of(chosen) + "--help");
    }
    if (const auto exit = session.prepare(leaf->second->parsed_uses().sends_requests)) return *exit;
    if (const auto exit = apply_node_flag(*leaf->second, session)) return *exit;
    const GivenNames given = given_names(*chosen, *leaf->second);
    if (const auto exit = refuse_unused_flags(*leaf->second, given, session)) return *exit;
    read_name_words(*leaf->second);
    session.set_flag_names(flags_of_request(*leaf->second, given_));
    if (const auto exit = check_datacenter_flag(*leaf->second, given, session)) return *exit;
    if (const auto exit = check_self(*leaf->second, session)) return *exit;
    const auto run = [&command = *leaf->second](Session& in) {
      if (const auto exit = check_columns_of_change(command, in)) return *exit;
      if (const auto exit = resolve_receivers(command, in)) return *exit;
      const int code = command.run(in);
      if (in.out().unknown_column()) return report_unknown_column(command, in);
      if (code == Exit::ok) warn_of_unknown_kinds(command, in);
      return code;
    };
    const bool is_repeated =
        leaf->second->parsed_uses().sends_requests && is_for_all_datacenters(session);
    return finish(session, is_repeated ? run_in_all_datacenters(session, run) : run(session));
  }

 private:
  // Returns the final exit code: the output may have failed although the command succeeded.
  static int finish(Session& session, int code) {
    if (const auto exit = session.finish_output()) return *exit;
    // A script may retry after "not applied", so that must hold for all requests of the command.
    if (code == Exit::not_applied && session.client().may_have_written()) {
      session.info("the command may have made changes before it failed");
      return Exit::outcome_unknown;
    }
    if (code != Exit::ok) return code;
    if (!session.out().error().empty())
      return session.fail(Exit::failed, "jq", session.out().error());
    if (session.settings().on("require-match") && session.out().is_empty()) return Exit::not_found;
    return code;
  }

  void add_global(const SettingRow& row) {
    const std::string key = row.key;
    const auto store = [this, key](std::string value) { given_[key].push_back(std::move(value)); };
    if (row.kind == SettingKind::toggle) {
      std::string names = row.flags;
      const std::string word = names.substr(names.rfind("--") + 2);
      if (!word.starts_with("no-")) names += ",!--no-" + word;
      root_.add_flag_function(names, [store](std::int64_t n) { store(n > 0 ? "true" : "false"); });
    } else if (row.kind == SettingKind::count) {
      root_.add_flag_function(row.flags, [store](std::int64_t n) {
        for (std::int64_t i = 0; i < n; ++i) store("1");
      });
    } else {
      root_
          .add_option_function<std::vector<std::string>>(
              row.flags,
              [store](const std::vector<std::string>& all) {
                for (const std::string& value : all) store(value);
              })
          ->allow_extra_args(false)
          ->multi_option_policy(CLI::MultiOptionPolicy::TakeAll);
    }
  }

  void add(const Command& command) {
    CLI::App* noun = &root_;
    if (!command.verb.empty()) {
      CLI::App*& known = nouns_[command.noun];
      if (known == nullptr) known = root_.add_subcommand(std::string(command.noun));
      noun = known;
    }
    add_flags(noun->add_subcommand(std::string(command.verb.empty() ? command.noun : command.verb)),
              command);
  }

  void add_flags(CLI::App* app, const Command& command) {
    for (const Flag& flag : command.flags) add_flag(*app, flag);
    leaves_[app] = &command;
  }

  const CLI::App* innermost() const {
    const CLI::App* at = &root_;
    while (!at->get_subcommands().empty()) at = at->get_subcommands().back();
    return at;
  }

  static std::string path_of(const CLI::App* app) {
    std::string path;
    for (; app != nullptr && app->get_parent() != nullptr; app = app->get_parent())
      path = app->get_name() + " " + path;
    return path;
  }

  // The help shows the defaults of flags. Parsing has overwritten them in `parsed`, so the help is
  // generated from a new instance of the command.
  static std::string help_of(const Command& parsed) {
    for (const Command& command : all_commands())
      if (command.path() == parsed.path()) return command_help(command);
    return command_help(parsed);
  }

  int print_help(Session& session) const {
    const CLI::App* chosen = innermost();
    const auto leaf = leaves_.find(chosen);
    const std::string text = leaf != leaves_.end() ? help_of(*leaf->second)
                             : chosen == &root_    ? root_help()
                                                   : noun_help(chosen->get_name(), commands_);
    write_stdout(text);
    return session.finish_output().value_or(Exit::ok);
  }

  // The commands or verbs that are valid at this position.
  std::vector<std::string> known_words(const CLI::App* at) const {
    std::set<std::string> known;
    for (const Command& command : commands_) {
      if (command.is_hidden()) continue;
      if (at == &root_)
        known.emplace(command.noun);
      else if (command.noun == at->get_name() && !command.verb.empty())
        known.emplace(command.verb);
    }
    return {known.begin(), known.end()};
  }

  std::vector<std::string> known_flags(const CLI::App* at) const {
    std::vector<std::string> known;
    for (const CLI::App* app = at; app != nullptr; app = app->get_parent())
      for (const CLI::Option* option : app->get_options())
        for (const std::string& name : option->get_lnames()) known.push_back("--" + name);
    return known;
  }

  // Reports the first word that CLI11 did not recognize. CLI11 itself would report that an argument
  // is missing.
  std::optional<int> unknown_word(Session& session) const {
    const std::vector<std::string> extras = root_.remaining(true);
    if (extras.empty()) return std::nullopt;
    const CLI::App* at = innermost();
    const std::string& word = extras.front();
    // The value of a misspelt flag may be a secret.
    const std::string name =
        word.starts_with('-') ? word.substr(0, word.find_first_of("=: ")) : word;
    const bool is_leaf = leaves_.contains(at);
    std::vector<std::string> known;
    if (word.starts_with('-'))
      known = known_flags(at);
    else if (!is_leaf)
      known = known_words(at);
    std::string near =
        is_leaf || word.starts_with('-') ? "" : commands_meant_by(words_[0], words_[1], commands_);
    if (near.empty()) near = goakt::nearest(name, known);
    const std::string hint =
        near.empty() ? "see: goaktctl " + path_of(at) + "--help" : "did you mean " + near + "?";
    const char* what = word.starts_with('-') ? "unknown flag "
                       : is_leaf             ? "unexpected argument "
                                             : "unknown command ";
    return session.usage(what + in_quotes(name), hint);
  }

  GivenFlags given_;
  CLI::App root_{"", "goaktctl"};
  std::vector<Command> commands_;
  const std::vector<std::string> words_;
  std::map<std::string_view, CLI::App*> nouns_;
  std::map<const CLI::App*, const Command*> leaves_;
};

}  // namespace

int run_command_line(int argc, char** argv) {
  // The words to complete are incomplete, so CLI11 must not validate them.
  if (argc > 1 && std::string_view(argv[1]) == "__complete")
    return complete({argv + 2, argv + argc});
  char noun[] = "version";
  std::vector<char*> words(argv, argv + argc);
  const auto is_version = [](std::string_view word) { return word == "--version"; };
  const bool shows_version =
      leading_words(argc, argv).front().empty() && std::erase_if(words, is_version) != 0;
  if (shows_version) words.insert(words.begin() + 1, noun);
  const int count = static_cast<int>(words.size());
  CommandLine line(shows_version ? std::vector<Command>{own_version_command()} : all_commands(),
                   count, words.data());
  return line.run(count, words.data());
}

}  // namespace goaktctl
