#include "requests/read_argument.h"

#include "goakt/base/formats/read_file.h"
#include "output/text.h"

namespace goaktctl {

namespace {

// An endless input must not exhaust the memory of a node's machine.
constexpr std::size_t kMaxInputBytes = std::size_t{256} << 20U;

}  // namespace

goakt::Result<std::string> read_input(const std::string& path) {
  if (path == "-") return goakt::read_stdin(kMaxInputBytes);
  return goakt::read_file(goakt::resolve_path(path), kMaxInputBytes, printable(path));
}

goakt::Result<std::string> read_text_input(const std::string& path) {
  GOAKT_TRY(const std::string bytes, read_input(path));
  return goakt::decode_file(bytes, path == "-" ? std::string("stdin") : printable(path));
}

goakt::Result<std::string> read_argument(const std::string& argument) {
  if (argument == "-") return read_text_input(argument);
  if (argument.starts_with('@')) return read_text_input(argument.substr(1));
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

}  // namespace goaktctl
