#include "requests/yaml_parser.h"

#include "goakt/base/formats/json.h"
#include "goakt/base/formats/utf8.h"
#include "goakt/base/text.h"

#include <algorithm>
#include <utility>

namespace goaktctl {

namespace {

bool begins_with_surrogate(std::string_view text) {
  return text.size() >= 4 && (text.starts_with("\\ud") || text.starts_with("\\uD")) &&
         goakt::hex_digit(text[3]) >= 8;
}

// libyaml refuses these characters, or takes them for line breaks.
bool must_be_escaped(char32_t code) {
  return (code >= 0x7F && code <= 0x9F) || code == 0x2028 || code == 0x2029 || code == 0xFFFE ||
         code == 0xFFFF;
}

void append_respelled(std::string& out, std::string_view quoted) {
  constexpr std::size_t kPairSize = 12;
  while (!quoted.empty()) {
    const goakt::Utf8Character first = goakt::first_character(quoted);
    std::string_view piece =
        quoted.substr(0, first.code == '\\' ? 2 : std::max<std::size_t>(1, first.size));
    if (must_be_escaped(first.code)) {
      const std::string bytes{static_cast<char>(first.code >> 8), static_cast<char>(first.code)};
      out += "\\u" + goakt::hex_encode(bytes);
    } else if (begins_with_surrogate(quoted)) {
      piece = quoted.substr(0, kPairSize);
      const auto pair = goakt::Json::parse(std::string("\"").append(piece).append("\""));
      out += pair ? pair->text() : std::string(piece);
    } else {
      out += piece;
    }
    quoted.remove_prefix(piece.size());
  }
}

// Returns a text with the same structure that libyaml accepts. It is ASCII, so that the positions
// of events, which count characters, are those of bytes.
std::string masked_yaml(std::string_view text) {
  std::string masked(text);
  for (std::size_t at = 0; at < text.size(); ++at) {
    if (static_cast<unsigned char>(text[at]) >= 0x7F) masked[at] = 'x';
    if (text[at] == '\\' && begins_with_surrogate(text.substr(at))) masked[at + 2] = '0';
  }
  return masked;
}

}  // namespace

YamlParser::YamlParser(std::string text) : text_(std::move(text)) {
  yaml_parser_initialize(&parser_);
  yaml_parser_set_input_string(&parser_, reinterpret_cast<const unsigned char*>(text_.data()),
                               text_.size());
}

YamlParser::~YamlParser() {
  yaml_event_delete(&event_);
  yaml_parser_delete(&parser_);
}

bool YamlParser::advance() {
  yaml_event_delete(&event_);
  return yaml_parser_parse(&parser_, &event_) != 0;
}

std::size_t YamlParser::line() const {
  if (parser_.error == YAML_NO_ERROR) return event_.start_mark.line + 1;
  if (parser_.error != YAML_READER_ERROR) return parser_.problem_mark.line + 1;
  // An invalid character has only an offset.
  const std::string_view before = std::string_view(text_).substr(0, parser_.problem_offset);
  return static_cast<std::size_t>(std::ranges::count(before, '\n')) + 1;
}

std::string YamlParser::problem() const {
  return parser_.problem != nullptr ? parser_.problem : "invalid YAML";
}

std::string respelled_for_libyaml(std::string_view text) {
  constexpr std::string_view kByteOrderMark = "\xEF\xBB\xBF";
  if (text.starts_with(kByteOrderMark)) text.remove_prefix(kByteOrderMark.size());
  YamlParser parser(masked_yaml(text));
  std::string out;
  std::size_t done = 0;
  // The time of libyaml grows with the square of the depth.
  for (int depth = 0; depth <= kDeepestYaml + 1 && parser.advance();) {
    const yaml_event_t& event = parser.event();
    if (event.type == YAML_STREAM_END_EVENT) break;
    if (event.type == YAML_SEQUENCE_START_EVENT || event.type == YAML_MAPPING_START_EVENT) ++depth;
    if (event.type == YAML_SEQUENCE_END_EVENT || event.type == YAML_MAPPING_END_EVENT) --depth;
    if (event.type != YAML_SCALAR_EVENT ||
        event.data.scalar.style != YAML_DOUBLE_QUOTED_SCALAR_STYLE)
      continue;
    const std::size_t begin = event.start_mark.index;
    out += text.substr(done, begin - done);
    done = event.end_mark.index;
    append_respelled(out, text.substr(begin, done - begin));
  }
  return out.append(text.substr(done));
}

}  // namespace goaktctl
