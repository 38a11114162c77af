#pragma once

#include "goakt/base/clock.h"
#include "goakt/server/admin/rest.h"

#include <cstdint>
#include <string>
#include <string_view>

namespace goakt::operations {
class LocalNode;
}

namespace goakt::admin {

// A pagination token for the lists of the admin API. A response contains it as `next`, and the
// client sends it back as `page` to get the next page. It is opaque to clients. It is valid for ten
// minutes, and only for the same list on the same node.
struct Cursor {
  static constexpr std::chrono::minutes kLifetime{10};

  std::uint64_t position = 0;

  // `scope` identifies the list and the run of the node: "actors|3f2a91".
  std::string to_text(std::string_view scope, WallTime now) const;
  // An empty text is the beginning of the list. Errors: invalid_argument if the text is not a
  // cursor, page_expired if it is too old or has another scope.
  [[nodiscard]] static tl::expected<Cursor, ProblemDetails> parse(std::string_view text,
                                                                  std::string_view scope,
                                                                  WallTime now);
};

// The scope of a list whose positions are valid only in this run of the node.
std::string list_scope(std::string_view list, const operations::LocalNode& node);

}  // namespace goakt::admin
