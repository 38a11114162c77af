#include "goakt/server/admin/resources/cursor.h"

#include "goakt/base/formats/big_endian.h"
#include "goakt/base/hash.h"
#include "goakt/base/text.h"
#include "goakt/node/operations/local_node.h"
#include "goakt/server/admin/rest.h"

namespace goakt::admin {

namespace {

constexpr char kVersion = 1;
constexpr std::size_t kSize = 1 + 8 + 8 + 8;

std::uint64_t take(std::string_view& in) {
  const auto value = load_big_endian<std::uint64_t>(in.data());
  in.remove_prefix(8);
  return value;
}

std::int64_t seconds_of(WallTime time) {
  return std::chrono::duration_cast<std::chrono::seconds>(time.time_since_epoch()).count();
}

}  // namespace

std::string Cursor::to_text(std::string_view scope, WallTime now) const {
  std::string bytes(1, kVersion);
  append_big_endian(bytes, stable_hash(scope));
  append_big_endian(bytes, static_cast<std::uint64_t>(seconds_of(now)));
  append_big_endian<std::uint64_t>(bytes, position);
  return base64url_encode(bytes);
}

tl::expected<Cursor, ProblemDetails> Cursor::parse(std::string_view text, std::string_view scope,
                                                   WallTime now) {
  if (text.empty()) return Cursor();
  const auto bytes = base64url_decode(text);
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
  return std::string(list) + "|" + node.id().text() + "|" +
         std::to_string(node.birthdate().time_since_epoch().count());
}

}  // namespace goakt::admin
