#pragma once

#include "command.h"
#include "requests/query.h"
#include "session.h"

#include <chrono>
#include <cstdint>
#include <string>
#include <vector>

namespace goaktctl {

// The most items that a node returns at once.
inline constexpr std::int64_t kWholeList = 10'000;

// The options of all commands that print a list.
struct Paging {
  // Items per request. Lists of recent things (events, log lines, dead letters) have no pages:
  // kWholeList fetches all that the node keeps.
  std::int64_t page_size = 1'000;
  std::int64_t limit = 0;  // 0 for no limit
  bool all = false;        // print tables with more than 10 000 rows
  std::string page = {};
  bool watch = false;
  std::chrono::milliseconds interval{2'000};
  // Fetches the items of these nodes instead of those of the endpoint's node: see several_nodes().
  std::vector<std::string> nodes = {};
  // The member by which the items of several nodes are ordered; a leading minus reverses the order.
  std::string order = {};
  // The list is a feed: `page` is sent as the parameter `after`, and `hasMore` says if it goes on.
  bool is_feed = false;
};

// The flag --interval of a command that has --watch.
Flag interval_flag(std::chrono::milliseconds& interval);

// Appends the flags of Paging to those of a command. The flags refer to `paging`, which must
// outlive them.
std::vector<Flag> with_list_flags(std::vector<Flag> flags, Paging& paging);

// Fetches a list page by page and prints it. Formats that print objects independently need memory
// for one page only. `query` must not contain the parameters limit and page. Returns the exit code.
int print_pages(Session& session, const Schema& schema, const Query& query, const Paging& paging);
// The same for a list that covers all members of a cluster unless the user chose nodes.
int print_cluster_pages(Session& session, const Schema& schema, const Query& query, Paging paging);

// Fetches at most `limit` items. Returns nothing, and the exit code, if a request failed.
std::optional<std::vector<Json>> fetch_items(Session& session, const Schema& schema,
                                             const Query& query, std::int64_t limit, int& exit);

}  // namespace goaktctl
