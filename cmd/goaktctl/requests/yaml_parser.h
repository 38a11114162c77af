#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <yaml.h>

namespace goaktctl {

inline constexpr int kDeepestYaml = 32;

// Owns a parser of libyaml, its text and its current event.
class YamlParser {
 public:
  explicit YamlParser(std::string text);
  ~YamlParser();
  YamlParser(const YamlParser&) = delete;
  YamlParser& operator=(const YamlParser&) = delete;

  // Moves to the next event. Returns false if the text is invalid there.
  bool advance();

  const yaml_event_t& event() const { return event_; }

  // The line of the event or the problem, from 1.
  std::size_t line() const;
  std::string problem() const;

 private:
  const std::string text_;
  yaml_parser_t parser_{};
  yaml_event_t event_{};
};

// In double quotes, JSON and YAML 1.2 allow more than libyaml, which implements YAML 1.1: escaped
// surrogate pairs, as in "\ud83d\ude00", and characters such as U+FFFF. Returns the same document,
// with the same lines, in which these are spelled as libyaml requires.
std::string respelled_for_libyaml(std::string_view text);

}  // namespace goaktctl
