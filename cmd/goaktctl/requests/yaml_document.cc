#include "requests/yaml_document.h"

#include "goakt/base/formats/json_pointer.h"

#include <utility>
#include <vector>
#include <yaml.h>

namespace goaktctl {

namespace {

using goakt::Json;

constexpr int kDeepestYaml = 32;

// Parses YAML text with libyaml and builds a YamlDocument from the parser's events.
class YamlReader {
 public:
  explicit YamlReader(std::string_view text) : text_(text) {
    yaml_parser_initialize(&parser_);
    yaml_parser_set_input_string(&parser_, reinterpret_cast<const unsigned char*>(text_.data()),
                                 text_.size());
  }

  ~YamlReader() {
    yaml_event_delete(&event_);
    yaml_parser_delete(&parser_);
  }

  YamlReader(const YamlReader&) = delete;
  YamlReader& operator=(const YamlReader&) = delete;

  goakt::Result<YamlDocument> read() {
    GOAKT_CHECK(advance());  // to the start of the stream
    GOAKT_CHECK(advance());
    if (event_.type != YAML_DOCUMENT_START_EVENT) return refuse("the file is empty");
    GOAKT_CHECK(advance());
    GOAKT_TRY(document_.value, read_value("", 0));
    GOAKT_CHECK(advance());  // to the end of the document
    GOAKT_CHECK(advance());
    if (event_.type != YAML_STREAM_END_EVENT) return refuse("the file has a second document");
    return std::move(document_);
  }

 private:
  goakt::Status advance() {
    yaml_event_delete(&event_);
    const bool is_valid = yaml_parser_parse(&parser_, &event_) != 0;
    line_ = (is_valid ? event_.start_mark : parser_.problem_mark).line + 1;
    if (!is_valid) return refuse(parser_.problem != nullptr ? parser_.problem : "invalid YAML");
    switch (event_.type) {
      case YAML_SCALAR_EVENT:
        return check_tag(event_.data.scalar.tag, YAML_STR_TAG);
      case YAML_SEQUENCE_START_EVENT:
        return check_tag(event_.data.sequence_start.tag, YAML_SEQ_TAG);
      case YAML_MAPPING_START_EVENT:
        return check_tag(event_.data.mapping_start.tag, YAML_MAP_TAG);
      default:
        return {};
    }
  }

  // Without its tag, a value such as `!env ROLE` would mean something else.
  goakt::Status check_tag(const yaml_char_t* tag, std::string_view standard) const {
    if (tag == nullptr || reinterpret_cast<const char*>(tag) == standard) return {};
    return refuse("tags are not supported");
  }

  // Each of these begins at the first event of its value, and ends at the last.
  goakt::Result<Json> read_value(const std::string& pointer, int depth) {
    if (depth > kDeepestYaml) return refuse("the document is nested too deeply");
    if (event_.type == YAML_SCALAR_EVENT) return scalar();
    if (event_.type == YAML_SEQUENCE_START_EVENT) return read_sequence(pointer, depth);
    if (event_.type == YAML_MAPPING_START_EVENT) return read_mapping(pointer, depth);
    return refuse("aliases are not supported");
  }

  goakt::Result<Json> read_sequence(const std::string& pointer, int depth) {
    Json items = Json::array();
    for (;;) {
      GOAKT_CHECK(advance());
      if (event_.type == YAML_SEQUENCE_END_EVENT) return items;
      const std::string at = goakt::json_pointer(pointer, std::to_string(items.items().size()));
      document_.lines[at] = line_;
      GOAKT_TRY(Json item, read_value(at, depth + 1));
      items.push_back(std::move(item));
    }
  }

  goakt::Result<Json> read_mapping(const std::string& pointer, int depth) {
    std::vector<Json::Member> members;
    for (;;) {
      GOAKT_CHECK(advance());
      if (event_.type == YAML_MAPPING_END_EVENT) return Json::object(std::move(members));
      if (event_.type != YAML_SCALAR_EVENT) return refuse("a key must be a string");
      const std::string key = text();
      const std::string at = goakt::json_pointer(pointer, key);
      if (!document_.lines.emplace(at, line_).second) return refuse(key + " occurs twice");
      GOAKT_CHECK(advance());
      GOAKT_TRY(Json value, read_value(at, depth + 1));
      members.push_back({key, std::move(value)});
    }
  }

  std::string text() const {
    return {reinterpret_cast<const char*>(event_.data.scalar.value), event_.data.scalar.length};
  }

  // As in YAML 1.2, words such as `no` are strings.
  Json scalar() const {
    const std::string word = text();
    if (event_.data.scalar.plain_implicit == 0) return word;
    if (word.empty() || word == "~" || word == "Null" || word == "NULL") return {};
    if (word == "True" || word == "TRUE") return true;
    if (word == "False" || word == "FALSE") return false;
    return Json::parse(word).value_or(Json(word));
  }

  tl::unexpected<goakt::Error> refuse(const std::string& why) const {
    return goakt::fail(goakt::ErrorCode::invalid_argument, std::to_string(line_) + ": " + why);
  }

  const std::string text_;
  yaml_parser_t parser_{};
  yaml_event_t event_{};
  std::size_t line_ = 1;
  YamlDocument document_;
};

}  // namespace

goakt::Result<YamlDocument> YamlDocument::parse(std::string_view text) {
  return YamlReader(text).read();
}

std::size_t YamlDocument::line_of(std::string pointer) const {
  for (; pointer.starts_with('/'); pointer.resize(pointer.rfind('/')))
    if (const auto found = lines.find(pointer); found != lines.end()) return found->second;
  return 1;
}

}  // namespace goaktctl
