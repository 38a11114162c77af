#include "requests/yaml_document.h"

#include "goakt/base/formats/json_pointer.h"
#include "requests/yaml_parser.h"

#include <optional>
#include <span>
#include <utility>
#include <vector>

namespace goaktctl {

namespace {

using goakt::Json;

// Both limits count the copies that anchors and aliases make. The bytes are those of all texts and
// of the path to each value.
constexpr std::size_t kMaxYamlValues = 500'000;
constexpr std::size_t kMaxYamlBytes = std::size_t{64} * 1024 * 1024;

std::string yaml_name(const yaml_char_t* name) {
  return name != nullptr ? reinterpret_cast<const char*>(name) : "";
}

// Builds a YamlDocument from the events of libyaml.
class YamlReader {
 public:
  explicit YamlReader(std::string_view text) : parser_(respelled_for_libyaml(text)) {}

  goakt::Result<YamlDocument> read() {
    bool has_document = false;
    GOAKT_CHECK(advance());  // to the start of the stream
    for (;;) {
      GOAKT_CHECK(advance());
      if (event().type == YAML_STREAM_END_EVENT) break;
      const std::size_t start = parser_.line();
      GOAKT_CHECK(advance());
      // Templates leave documents that are empty or have only comments.
      if (!is_plain("")) {
        if (std::exchange(has_document, true))
          return refuse("the file has a second document", start);
        GOAKT_TRY(document_.value, read_value("", 0));
      }
      GOAKT_CHECK(advance());  // to the end of the document
    }
    if (!has_document) return refuse("the file is empty", 1);
    return std::move(document_);
  }

 private:
  const yaml_event_t& event() const { return parser_.event(); }

  goakt::Status advance() {
    if (!parser_.advance()) return refuse(parser_.problem());
    switch (event().type) {
      case YAML_SCALAR_EVENT:
        return check_tag(event().data.scalar.tag, YAML_STR_TAG);
      case YAML_SEQUENCE_START_EVENT:
        return check_tag(event().data.sequence_start.tag, YAML_SEQ_TAG);
      case YAML_MAPPING_START_EVENT:
        return check_tag(event().data.mapping_start.tag, YAML_MAP_TAG);
      default:
        return {};
    }
  }

  // Without its tag, a value such as `!env ROLE` would mean something else.
  goakt::Status check_tag(const yaml_char_t* tag, std::string_view standard) const {
    if (tag == nullptr || yaml_name(tag) == standard) return {};
    return refuse("tags are not supported");
  }

  goakt::Status count_value(std::size_t bytes, int depth) {
    if (depth > kDeepestYaml) return refuse("the document is nested more than 32 levels deep");
    bytes_ += bytes;
    if (++values_ <= kMaxYamlValues && bytes_ <= kMaxYamlBytes) return {};
    return refuse("the document has more than 500,000 values or 64 MiB, with its aliases expanded");
  }

  goakt::Status count_copy(const Json& value, int depth) {
    GOAKT_CHECK(count_value(value.is_string() ? value.text().size() : 0, depth));
    for (const Json& item : value.items()) GOAKT_CHECK(count_copy(item, depth + 1));
    for (const Json::Member& member : value.members()) {
      bytes_ += member.key.size();
      GOAKT_CHECK(count_copy(member.value, depth + 1));
    }
    return {};
  }

  // Each of these begins at the first event of its value, and ends at the last.
  goakt::Result<Json> read_value(const std::string& pointer, int depth) {
    GOAKT_CHECK(count_value(pointer.size(), depth));
    std::string anchor;
    Json value;
    if (event().type == YAML_SCALAR_EVENT) {
      anchor = yaml_name(event().data.scalar.anchor);
      value = scalar();
    } else if (event().type == YAML_SEQUENCE_START_EVENT) {
      anchor = yaml_name(event().data.sequence_start.anchor);
      GOAKT_TRY(value, read_sequence(pointer, depth));
    } else if (event().type == YAML_MAPPING_START_EVENT) {
      anchor = yaml_name(event().data.mapping_start.anchor);
      GOAKT_TRY(value, read_mapping(pointer, depth));
    } else {
      return read_alias(depth);
    }
    if (!anchor.empty()) {
      GOAKT_CHECK(count_copy(value, depth));
      anchors_[anchor] = value;
    }
    return value;
  }

  goakt::Result<Json> read_alias(int depth) {
    const std::string name = yaml_name(event().data.alias.anchor);
    const auto found = anchors_.find(name);
    if (found == anchors_.end())
      return refuse("no complete value before it has the anchor &" + name);
    GOAKT_CHECK(count_copy(found->second, depth));
    return found->second;
  }

  goakt::Result<Json> read_sequence(const std::string& pointer, int depth) {
    Json items = Json::array();
    for (;;) {
      GOAKT_CHECK(advance());
      if (event().type == YAML_SEQUENCE_END_EVENT) return items;
      const std::string at = goakt::json_pointer(pointer, std::to_string(items.items().size()));
      document_.lines[at] = parser_.line();
      GOAKT_TRY(Json item, read_value(at, depth + 1));
      items.push_back(std::move(item));
    }
  }

  goakt::Result<Json> read_mapping(const std::string& pointer, int depth) {
    std::vector<Json::Member> members;
    std::optional<Json> merged;
    for (;;) {
      GOAKT_CHECK(advance());
      if (event().type == YAML_MAPPING_END_EVENT) break;
      if (event().type != YAML_SCALAR_EVENT) return refuse("a key must be a string");
      const bool is_merge = is_plain("<<");
      const std::string key(text());
      const std::string at = goakt::json_pointer(pointer, key);
      if (!document_.lines.emplace(at, parser_.line()).second) return refuse(key + " occurs twice");
      GOAKT_CHECK(advance());
      GOAKT_TRY(Json value, read_value(at, depth + 1));
      if (is_merge)
        merged = std::move(value);
      else
        members.push_back({key, std::move(value)});
    }
    if (merged) GOAKT_CHECK(merge(*merged, pointer, members));
    return Json::object(std::move(members));
  }

  // Adds the members that a mapping lacks from the value of its key `<<`.
  goakt::Status merge(Json& value, const std::string& pointer, std::vector<Json::Member>& members) {
    const std::size_t line = document_.line_of(goakt::json_pointer(pointer, "<<"));
    for (Json& source : value.is_array() ? value.items() : std::span<Json>(&value, 1)) {
      if (!source.is_object()) return refuse("<< needs a mapping or a list of mappings", line);
      for (Json::Member& member : source.members()) {
        const std::string at = goakt::json_pointer(pointer, member.key);
        GOAKT_CHECK(count_value(at.size(), 0));
        if (document_.lines.emplace(at, line).second) members.push_back(std::move(member));
      }
    }
    return {};
  }

  std::string_view text() const {
    return {reinterpret_cast<const char*>(event().data.scalar.value), event().data.scalar.length};
  }

  bool is_plain(std::string_view word) const {
    return event().type == YAML_SCALAR_EVENT && event().data.scalar.plain_implicit != 0 &&
           text() == word;
  }

  // As in YAML 1.2, words such as `no` are strings.
  Json scalar() {
    const std::string word(text());
    bytes_ += word.size();
    if (event().data.scalar.plain_implicit == 0) return word;
    if (word.empty() || word == "~" || word == "Null" || word == "NULL") return {};
    if (word == "True" || word == "TRUE") return true;
    if (word == "False" || word == "FALSE") return false;
    return Json::parse(word).value_or(Json(word));
  }

  static tl::unexpected<goakt::Error> refuse(const std::string& why, std::size_t line) {
    return goakt::fail(goakt::ErrorCode::invalid_argument, std::to_string(line) + ": " + why);
  }

  tl::unexpected<goakt::Error> refuse(const std::string& why) const {
    return refuse(why, parser_.line());
  }

  YamlParser parser_;
  YamlDocument document_;
  std::map<std::string, Json> anchors_;
  std::size_t values_ = 0;
  std::size_t bytes_ = 0;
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
