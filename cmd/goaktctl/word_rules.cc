#include "word_rules.h"

#include "command.h"
#include "goakt/base/formats/plain_text.h"
#include "output/text.h"
#include "settings.h"

#include <algorithm>
#include <map>
#include <variant>

namespace goaktctl {

namespace {

struct SpelledFlag {
  std::string name;  // the long one
  bool takes_value = false;
  bool is_negated = false;
};

// The flags by each of their spellings: -y, --yes and --no-yes.
std::map<std::string, SpelledFlag> flags_by_spelling(const Command* command) {
  std::map<std::string, SpelledFlag> flags;
  const auto add = [&](std::string_view names, bool takes_value) {
    const std::string name(long_name(names));
    for (const std::string& spelling : goakt::split_list(names))
      flags[spelling] = {name, takes_value};
    if (!takes_value) flags["--no" + name.substr(1)] = {name, false, true};
  };
  for (const SettingRow& row : setting_rows()) add(row.flags, row.takes_value());
  if (command != nullptr)
    for (const Flag& flag : command->flags)
      if (!flag.is_argument()) add(flag.names, !std::holds_alternative<bool*>(flag.target));
  return flags;
}

// The parser ends a command at "++", and splits "[a,b]" among a list of arguments.
bool is_syntax_of_parser(std::string_view argument, const Command* command) {
  const auto is_list = [](const Flag& flag) {
    return flag.is_argument() && std::holds_alternative<std::vector<std::string>*>(flag.target);
  };
  return argument == "++" || (argument.starts_with('[') && argument.ends_with(']') &&
                              command != nullptr && std::ranges::any_of(command->flags, is_list));
}

}  // namespace

std::optional<std::string> check_words(const std::vector<std::string_view>& words,
                                       const Command* command) {
  const auto flags = flags_by_spelling(command);
  const auto flag_in = [&](std::string_view word) -> const SpelledFlag* {
    const auto found = flags.find(std::string(word.substr(0, word.find('='))));
    return found == flags.end() ? nullptr : &found->second;
  };
  std::map<std::string, bool> switches;
  for (auto word = words.begin(); word != words.end(); ++word) {
    const SpelledFlag* const flag = flag_in(*word);
    if (flag == nullptr) {
      if (word->empty()) return "an argument must not be empty";
      if (is_syntax_of_parser(*word, command))
        return in_quotes(*word) + " is ambiguous; write a name as -o name prints it";
      continue;
    }
    std::string value = "true";
    if (const auto sign = word->find('='); sign != std::string_view::npos) {
      value = word->substr(sign + 1);
    } else if (flag->takes_value) {
      if (++word == words.end() || flag_in(*word) != nullptr || *word == "--help")
        return flag->name + " requires a value";
      value = *word;
    }
    if (value.empty()) return flag->name + " must not be empty";
    if (flag->takes_value) continue;
    const auto on = parse_switch(value);
    if (!on) return flag->name + " must be true or false";
    const bool state = *on != flag->is_negated;
    if (switches.emplace(flag->name, state).first->second != state)
      return flag->name + " is switched both on and off";
  }
  return std::nullopt;
}

}  // namespace goaktctl
