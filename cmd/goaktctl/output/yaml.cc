#include "output/yaml.h"

#include "goakt/base/assert.h"
#include "goakt/base/formats/safe_text.h"
#include "goakt/base/formats/utf8.h"
#include "goakt/base/text.h"

#include <algorithm>
#include <cstddef>
#include <string_view>
#include <utility>
#include <yaml.h>

namespace goaktctl {

namespace {

// libyaml leaves it to its caller to quote what would be read as another type.
bool is_plain_key(const std::string& key) {
  const auto is_plain = [](char c) { return goakt::is_letter_or_digit(c) || c == '_'; };
  // YAML 1.1 parsers read these as booleans and null.
  constexpr std::string_view kWords[] = {"y",   "n",    "yes",   "no",  "on",
                                         "off", "true", "false", "null"};
  return !key.empty() && !goakt::is_digit(key[0]) && std::ranges::all_of(key, is_plain) &&
         std::ranges::count(kWords, std::string_view(goakt::lower_case(key))) == 0;
}

// Writes one document with libyaml's emitter.
class YamlWriter {
 public:
  explicit YamlWriter(bool is_ascii) {
    yaml_emitter_initialize(&emitter_);
    yaml_emitter_set_output(&emitter_, append, &text_);
    yaml_emitter_set_width(&emitter_, -1);
    yaml_emitter_set_unicode(&emitter_, is_ascii ? 0 : 1);
  }

  ~YamlWriter() { yaml_emitter_delete(&emitter_); }

  YamlWriter(const YamlWriter&) = delete;
  YamlWriter& operator=(const YamlWriter&) = delete;

  std::string write(const Json& document) {
    emit(yaml_stream_start_event_initialize(&event_, YAML_UTF8_ENCODING));
    emit(yaml_document_start_event_initialize(&event_, nullptr, nullptr, nullptr, 1));
    write_value(document);
    emit(yaml_document_end_event_initialize(&event_, 1));
    emit(yaml_stream_end_event_initialize(&event_));
    return std::move(text_);
  }

 private:
  static int append(void* text, unsigned char* bytes, std::size_t size) {
    static_cast<std::string*>(text)->append(reinterpret_cast<const char*>(bytes), size);
    return 1;
  }

  // The argument is the result of the call that has filled `event_`.
  void emit(int is_filled) {
    const bool is_emitted = is_filled != 0 && yaml_emitter_emit(&emitter_, &event_) != 0;
    GOAKT_ASSERT(is_emitted);
  }

  void write_scalar(std::string_view text, bool is_plain) {
    const std::string valid = goakt::repaired_utf8(text);
    emit(yaml_scalar_event_initialize(
        &event_, nullptr, nullptr, reinterpret_cast<const yaml_char_t*>(valid.c_str()),
        static_cast<int>(valid.size()), 1, 1,
        is_plain ? YAML_PLAIN_SCALAR_STYLE : YAML_DOUBLE_QUOTED_SCALAR_STYLE));
  }

  void write_value(const Json& value) {
    if (value.is_array()) {
      emit(yaml_sequence_start_event_initialize(&event_, nullptr, nullptr, 1,
                                                YAML_BLOCK_SEQUENCE_STYLE));
      for (const Json& item : value.items()) write_value(item);
      emit(yaml_sequence_end_event_initialize(&event_));
    } else if (value.is_object()) {
      emit(yaml_mapping_start_event_initialize(&event_, nullptr, nullptr, 1,
                                               YAML_BLOCK_MAPPING_STYLE));
      for (const auto& [key, member] : value.members()) {
        write_scalar(key, is_plain_key(key));
        write_value(member);
      }
      emit(yaml_mapping_end_event_initialize(&event_));
    } else {
      write_scalar(value.is_string() ? value.text() : value.dump(), !value.is_string());
    }
  }

  yaml_emitter_t emitter_{};
  yaml_event_t event_{};
  std::string text_;
};

}  // namespace

std::string to_yaml(const Json& value) {
  std::string text = YamlWriter(false).write(value);
  // libyaml escapes the overrides of the direction of text only together with all of Unicode.
  if (goakt::printable(text, "\n") != text) text = YamlWriter(true).write(value);
  return text;
}

}  // namespace goaktctl
