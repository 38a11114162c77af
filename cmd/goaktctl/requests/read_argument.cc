#include "requests/read_argument.h"

#include "output/text.h"

#include <algorithm>
#include <cerrno>
#include <cstdio>
#include <cstring>

namespace goaktctl {

namespace {

// An endless input must not exhaust the memory of a node's machine.
constexpr std::size_t kMaxInputMebibytes = 256;

tl::unexpected<goakt::Error> unreadable(const std::string& name, const std::string& reason) {
  return goakt::fail(goakt::ErrorCode::invalid_argument,
                     "cannot read " + printable(name) + ": " + reason);
}

// The streams of C++ would throw after an error, or take it for the end of the input.
goakt::Result<std::string> read_all(std::FILE* file, const std::string& name) {
  std::string text;
  char buffer[BUFSIZ];
  while (std::feof(file) == 0) {
    const std::size_t size = std::fread(buffer, 1, sizeof buffer, file);
    if (std::ferror(file) != 0) return unreadable(name, std::strerror(errno));
    if (text.size() + size > (kMaxInputMebibytes << 20))
      return unreadable(name, "it is larger than " + std::to_string(kMaxInputMebibytes) + " MiB");
    text.append(buffer, size);
  }
  return text;
}

}  // namespace

goakt::Result<std::string> read_file(const std::string& path) {
  std::FILE* const file = std::fopen(path.c_str(), "rb");
  if (file == nullptr) return unreadable(path, std::strerror(errno));
  auto text = read_all(file, path);
  std::fclose(file);
  return text;
}

goakt::Result<std::string> read_input(const std::string& path) {
  return path == "-" ? read_all(stdin, "stdin") : read_file(path);
}

goakt::Result<std::string> read_argument(const std::string& argument) {
  if (argument == "-") return read_input(argument);
  if (argument.starts_with('@')) return read_file(argument.substr(1));
  return argument;
}

std::optional<Json> json_argument(const std::string& argument, std::string& error) {
  const auto text = read_argument(argument);
  if (!text) {
    error = text.error().message();
    return std::nullopt;
  }
  auto document = Json::parse(*text, Json::Duplicates::refuse);
  if (document) return *std::move(document);
  error = "not valid JSON: " + printable(document.error().message());
  return std::nullopt;
}

std::string_view without_byte_order_mark(std::string_view text) {
  constexpr std::string_view kMark = "\xEF\xBB\xBF";
  return text.substr(text.starts_with(kMark) ? kMark.size() : 0);
}

std::vector<std::string> nonblank_lines(std::string_view text) {
  std::vector<std::string> lines;
  for (text = without_byte_order_mark(text); !text.empty();) {
    std::string_view line = text.substr(0, text.find('\n'));
    text.remove_prefix(std::min(line.size() + 1, text.size()));
    if (line.ends_with('\r')) line.remove_suffix(1);
    if (line.find_first_not_of(" \t") != std::string_view::npos) lines.emplace_back(line);
  }
  return lines;
}

}  // namespace goaktctl
