#include "goakt/server/admin/resources/cursor.h"

#include "goakt/base/hash.h"
#include "goakt/base/text.h"
#include "goakt/node/operations/local_node.h"
#include "goakt/server/admin/rest.h"

namespace goakt::admin {

namespace {

constexpr char kVersion = 1;
constexpr std::size_t kSize = 1 + 8 + 8 + 8;

void put(std::string& out, std::uint64_t value) {
  for (int shift = 56; shift >= 0; shift -= 8) out.push_back(static_cast<char>(value >> shift));
}

std::uint64_t take(std::string_view& in) {
  std::uint64_t value = 0;
  for (int i = 0; i < 8; ++i)
    value = value << 8 | static_cast<unsigned char>(in[static_cast<std::size_t>(i)]);
  in.remove_prefix(8);
  return value;
}

std::int64_t seconds_of(WallTime time) {
  return std::chrono::duration_cast<std::chrono::seconds>(time.time_since_epoch()).count();
}

}  // namespace

std::string Cursor::to_text(std::string_view scope, WallTime now) const {
  std::string bytes(1, kVersion);
  put(bytes, stable_hash(scope));
  put(bytes, static_cast<std::uint64_t>(seconds_of(now)));
  put(bytes, position);
  std::string text = base64_encode(bytes);
  for (char& c : text) c = c == '+' ? '-' : c == '/' ? '_' : c;
  text.erase(text.find_last_not_of('=') + 1);
  return text;
}

tl::expected<Cursor, ProblemDetails> Cursor::parse(std::string_view text, std::string_view scope,
                                                   WallTime now) {
  if (text.empty()) return Cursor();
  std::string usual(text);
  for (char& c : usual) c = c == '-' ? '+' : c == '_' ? '/' : c;
  const auto bytes = base64_decode(usual);
  if (text.size() > 64 || !bytes || bytes->size() != kSize || bytes->front() != kVersion)
    return problem(Problem::invalid_argument,
                   "page must be the value of next in an earlier response");
  std::string_view rest(*bytes);
  rest.remove_prefix(1);
  const std::uint64_t list = take(rest);
  const auto made = static_cast<std::int64_t>(take(rest));
  // The client may have changed `made` to any number, so it is not subtracted.
  if (list != stable_hash(scope) || made > seconds_of(now + std::chrono::minutes(1)) ||
      made < seconds_of(now - kLifetime)) {
    return problem(
        ProblemDetails(Problem::page_expired,
                       "this page is older than ten minutes, or belongs to another list or node")
            .with_hint("start the list again, without page"));
  }
  return Cursor{take(rest)};
}

std::string list_scope(std::string_view list, const operations::LocalNode& node) {
  return std::string(list) + "|" + node.id() + "|" +
         std::to_string(node.birthdate().time_since_epoch().count());
}

}  // namespace goakt::admin
