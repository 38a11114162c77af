#include "goakt/base/formats/plain_text.h"

#include "goakt/base/formats/utf8.h"

namespace goakt {

namespace {

std::string_view pop_until(std::string_view& rest, std::size_t end) {
  const std::string_view first = rest.substr(0, end);
  rest.remove_prefix(std::min(first.size() + 1, rest.size()));
  return first;
}

std::vector<std::string> nonempty_parts(std::string_view rest,
                                        std::string_view (*pop)(std::string_view&)) {
  std::vector<std::string> parts;
  while (!rest.empty())
    if (const std::string_view part = pop(rest); !part.empty()) parts.emplace_back(part);
  return parts;
}

}  // namespace

std::string_view without_byte_order_mark(std::string_view text) {
  constexpr std::string_view kMark = "\xEF\xBB\xBF";
  return text.substr(text.starts_with(kMark) ? kMark.size() : 0);
}

bool is_plain_text(std::string_view bytes) {
  return is_valid_utf8(bytes) && bytes.find('\0') == std::string_view::npos;
}

std::string_view pop_line(std::string_view& rest) {
  return trimmed(without_byte_order_mark(pop_until(rest, rest.find('\n'))));
}

std::vector<std::string> nonblank_lines(std::string_view text) {
  return nonempty_parts(text, pop_line);
}

std::string_view pop_item(std::string_view& rest) {
  return trimmed(pop_until(rest, rest.find_first_of(",\r\n")));
}

std::vector<std::string> split_list(std::string_view list) {
  return nonempty_parts(list, pop_item);
}

bool has_empty_item(std::string_view list) {
  if (list.ends_with(',')) return true;
  while (!list.empty())
    if (pop_item(list).empty()) return true;
  return false;
}

}  // namespace goakt
