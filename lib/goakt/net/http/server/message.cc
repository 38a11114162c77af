#include "goakt/net/http/server/message.h"

#include <algorithm>

namespace goakt::http::server {

namespace {

// The rest of the head is for the status line and the headers that the server adds.
constexpr std::size_t kMaxFields = Response::kMaxHead - 256;

// Returns the value of the next header with the name and removes the lines up to it. Without one,
// the result's data() is null.
std::string_view take_field(std::string_view& fields, std::string_view name) {
  while (!fields.empty()) {
    const std::string_view line = fields.substr(0, fields.find('\n'));
    fields.remove_prefix(std::min(line.size() + 1, fields.size()));
    if (line.size() > name.size() && line[name.size()] == ':' && line.starts_with(name))
      return line.substr(name.size() + 1);
  }
  return {};
}

}  // namespace

std::string_view Request::path() const {
  return std::string_view(target).substr(0, target.find('?'));
}

std::string_view Request::query() const {
  return std::string_view(target).substr(std::min(path().size() + 1, target.size()));
}

std::string_view Request::header(std::string_view name) const {
  std::string_view rest = fields;
  return take_field(rest, name);
}

std::size_t Request::count(std::string_view name) const {
  std::size_t found = 0;
  for (std::string_view rest = fields; take_field(rest, name).data() != nullptr;) ++found;
  return found;
}

void Response::add_header(std::string_view name, std::string_view value) {
  if (fields.size() + name.size() + value.size() > kMaxFields) return;
  if (fields.empty()) fields.reserve(128);
  fields.append(name).append(": ").append(value);
  std::replace_if(
      fields.end() - static_cast<std::ptrdiff_t>(value.size()), fields.end(),
      [](unsigned char c) { return c < ' ' || c == 0x7f; }, ' ');
  fields += "\r\n";
}

}  // namespace goakt::http::server
