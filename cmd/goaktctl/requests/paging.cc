#include "requests/paging.h"

#include "exit_codes.h"
#include "output/text.h"
#include "requests/nodes.h"
#include "requests/watch.h"

#include <algorithm>
#include <deque>
#include <iterator>
#include <unordered_set>
#include <utility>

namespace goaktctl {

namespace {

// The problem of an item is a sentence or, as for an operation, a problem document.
std::string problem_note(const Json& item) {
  const Json* const problem = item.find("problem");
  if (problem == nullptr || !problem->is_object()) return item.text("problem");
  return item.text("id") + ": " + problem->text("detail", problem->text("title"));
}

constexpr std::int64_t kMaxTableRows = 10'000;
constexpr std::int64_t kMaxWatchedRows = 1'000;

// Fetches the pages of a list one after the other. If the user chose several nodes, one request
// fetches the first page from all of them, and later pages are fetched from each node separately.
class PageFetcher {
 public:
  PageFetcher(Session& session, Query query, const Paging& paging, std::int64_t limit)
      : session_(session),
        query_(std::move(query)),
        order_(paging.nodes.empty() ? std::string() : paging.order),
        page_size_(paging.page_size),
        limit_(limit),
        is_feed_(paging.is_feed),
        next_{{paging.nodes, paging.page}} {}

  bool at_end() const { return next_.empty() || count_ >= limit_; }

  // Returns the items of the next page; nothing, and the exit code, if the request failed.
  std::optional<std::vector<Json>> fetch(int& exit) {
    const Page page = std::move(next_.front());
    next_.pop_front();
    Query query = query_;
    query.add("limit", std::min(page_size_, limit_ - count_))
        .add(is_feed_ ? "after" : "page", page.token);
    auto responses = send(std::move(query), page.nodes, exit);
    if (!responses) return std::nullopt;
    std::vector<Json> items;
    for (Json& response : *responses) {
      if (response.find("items") != nullptr)
        std::ranges::move(response["items"].items(), std::back_inserter(items));
      if (page.token.empty()) approximate_total_ += response.count("approxTotal").value_or(0);
      const bool has_ended = is_feed_ && !response.is_true("hasMore");
      if (auto token = response.text("next"); !token.empty() && !has_ended)
        next_.push_back({page.nodes.empty() ? page.nodes : std::vector{response.text("node")},
                         std::move(token)});
    }
    if (order_.empty()) cut(items, limit_ - count_);
    // Objects in JSON have the problem themselves.
    if (session_.out().is_table())
      for (const Json& item : items)
        if (const std::string note = problem_note(item); !note.empty())
          add_line(notes_, printable(note));
    count_ += static_cast<std::int64_t>(items.size());
    return items;
  }

  // Orders the items of several nodes.
  void merge(std::vector<Json>& items) const {
    if (order_.empty()) return;
    const bool is_reversed = order_.front() == '-';
    const std::string_view member = std::string_view(order_).substr(is_reversed ? 1 : 0);
    std::stable_sort(items.begin(), items.end(), [&](const Json& a, const Json& b) {
      const Json& first = is_reversed ? b : a;
      const Json& second = is_reversed ? a : b;
      const auto number = first.number(member);
      const auto other = second.number(member);
      return number || other ? number < other : first.text(member) < second.text(member);
    });
    // Lists of recent things have the newest last.
    if (page_size_ == kWholeList && static_cast<std::int64_t>(items.size()) > limit_)
      items.erase(items.begin(), items.end() - limit_);
    cut(items, limit_);
  }

  std::int64_t count() const { return count_; }

  bool has_pages() const { return page_size_ != kWholeList; }

  bool has_more() const { return !next_.empty(); }

  // The token of the page after the last one that was fetched. Empty at the end, and for several
  // nodes, which have one each.
  std::string next() const {
    return next_.empty() || !next_.front().nodes.empty() ? std::string() : next_.front().token;
  }

  std::uint64_t approximate_total() const { return approximate_total_; }

  // Reports what is missing in the list. Returns its exit code.
  int finish() const {
    if (!notes_.empty()) session_.info(notes_);
    if (!missing_.empty()) to_stderr(missing_);
    return exit_;
  }

  // A line for each node that is missing in the list.
  const std::string& missing() const { return missing_; }

 private:
  struct Page {
    std::vector<std::string> nodes;  // empty for that of the endpoint
    std::string token;
  };

  static void cut(std::vector<Json>& items, std::int64_t limit) {
    if (static_cast<std::int64_t>(items.size()) > limit)
      items.resize(static_cast<std::size_t>(limit));
  }

  std::optional<std::vector<Json>> send(Query query, const std::vector<std::string>& nodes,
                                        int& exit) {
    if (nodes.empty()) {
      auto response = session_.get(query.target(), exit);
      if (!response) return std::nullopt;
      std::vector<Json> responses;  // A list in braces would copy the page.
      responses.push_back(*std::move(response));
      return responses;
    }
    auto responses = get_from_nodes(session_, std::move(query), nodes, exit);
    if (!responses) return std::nullopt;
    // The list continues with the other nodes.
    if (exit != Exit::ok) exit_ = std::exchange(exit, Exit::ok);
    if (!responses->missing.empty()) add_line(missing_, missing_text(*responses));
    return std::move(responses->documents);
  }

  static void add_line(std::string& text, const std::string& line) {
    text += (text.empty() ? "" : "\n") + line;
  }

  Session& session_;
  const Query query_;
  const std::string order_;
  const std::int64_t page_size_;
  const std::int64_t limit_;
  const bool is_feed_;
  std::deque<Page> next_;
  std::int64_t count_ = 0;
  std::uint64_t approximate_total_ = 0;
  std::string notes_;
  std::string missing_;
  int exit_ = Exit::ok;
};

// Collects the remaining pages. Items that moved between pages meanwhile may be returned twice, so
// duplicates are removed.
std::optional<std::vector<Json>> fetch_all(const Schema& schema, PageFetcher& pages, int& exit) {
  std::vector<Json> rows;
  std::unordered_set<std::string> seen;
  while (!pages.at_end()) {
    auto items = pages.fetch(exit);
    if (!items) return std::nullopt;
    for (Json& item : *items) {
      const std::string identity = pages.has_pages() ? identity_of(schema, item) : "";
      if (identity.empty() || seen.insert(identity).second) rows.push_back(std::move(item));
    }
  }
  pages.merge(rows);
  return rows;
}

int print_by_page(Session& session, const Schema& schema, PageFetcher& pages) {
  int exit = Exit::ok;
  while (!pages.at_end()) {
    const auto items = pages.fetch(exit);
    if (!items) return exit;
    session.out().list(schema, *items);
    if (!session.out().flush()) return Exit::broken_pipe;
  }
  return exit;
}

}  // namespace

Flag interval_flag(std::chrono::milliseconds& interval) {
  return Flag{"--interval", &interval, "refresh interval of --watch"}.needing({"--watch"});
}

std::vector<Flag> with_list_flags(std::vector<Flag> flags, Paging& paging) {
  flags.push_back({"--limit", &paging.limit, "maximum number of rows"});
  flags.push_back(
      Flag{"--all", &paging.all, "show all rows; tables stop at 10 000 rows otherwise"}.excluding(
          {"--limit", "--watch"}));
  if (paging.page_size != kWholeList)
    flags.push_back(
        {"--page", &paging.page, "start at this page: the value of `next` in an earlier response"});
  flags.push_back({"-w,--watch", &paging.watch,
                   "refresh until interrupted; with -o ndjson, print the changes"});
  flags.push_back(interval_flag(paging.interval));
  return flags;
}

std::optional<std::vector<Json>> fetch_items(Session& session, const Schema& schema,
                                             const Query& query, std::int64_t limit, int& exit) {
  PageFetcher pages(session, query, {}, limit);
  return fetch_all(schema, pages, exit);
}

int print_pages(Session& session, const Schema& own_schema, const Query& query,
                const Paging& paging) {
  const Schema schema = paging.nodes.empty() ? own_schema : with_node_column(own_schema);
  if (paging.watch) {
    const std::int64_t limit = paging.limit > 0 ? paging.limit : kMaxWatchedRows;
    std::string missing;
    return watch_list(session, schema, paging.interval, [&](int& exit) {
      PageFetcher pages(session, query, paging, limit);
      auto rows = fetch_all(schema, pages, exit);
      if (std::exchange(missing, pages.missing()) != pages.missing() && !missing.empty())
        to_stderr(missing);
      return rows;
    });
  }
  const bool is_bounded = session.out().is_table() && !paging.all;
  const std::int64_t limit = paging.limit > 0 ? paging.limit
                             : is_bounded     ? kMaxTableRows
                                              : INT64_MAX;
  PageFetcher pages(session, query, paging, limit);
  const bool is_merged = !paging.nodes.empty() && !paging.order.empty();
  int exit = Exit::ok;
  if (session.out().is_by_item() && !is_merged) {
    exit = print_by_page(session, schema, pages);
    if (exit != Exit::ok) return exit;
  } else {
    const auto rows = fetch_all(schema, pages, exit);
    if (!rows) return exit;
    session.out().list(schema, *rows, pages.next());
    if (pages.has_more() && session.out().is_table() && paging.limit == 0) {
      const std::uint64_t total = pages.approximate_total();
      session.info("showing the first " + with_thousands(rows->size()) + " rows" +
                   (total > rows->size() ? " of about " + with_thousands(total) : "") +
                   "; use --all, --limit or a filter");
    }
    // Such a list has no further pages, so nothing else shows that it is incomplete.
    if (paging.page_size == kWholeList && pages.count() == kWholeList && paging.limit != kWholeList)
      session.info("showing the newest " + with_thousands(kWholeList) +
                   "; use a filter for others");
  }
  return pages.finish();
}

int print_cluster_pages(Session& session, const Schema& schema, const Query& query, Paging paging) {
  // The token of a page belongs to one node.
  if (paging.page.empty())
    if (const auto exit = default_to_all_nodes(session, paging.nodes)) return *exit;
  return print_pages(session, schema, query, paging);
}

}  // namespace goaktctl
