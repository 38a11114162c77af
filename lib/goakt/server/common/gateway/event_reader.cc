#include "goakt/server/common/gateway/event_reader.h"

#include "goakt/base/formats/plain_text.h"
#include "goakt/base/formats/timestamp.h"
#include "goakt/base/grain_id.h"
#include "goakt/durable/storage/stable_id.h"
#include "goakt/node/operations/local_node.h"
#include "goakt/plugin/kinds.h"
#include "goakt/plugin/schema/message_json.h"
#include "goakt/server/common/gateway/converter.h"
#include "goakt/server/common/query.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <limits>
#include <memory>
#include <string_view>
#include <utility>

namespace goakt::server {

namespace {

constexpr std::int64_t kMaxEventsPerPage = 1'000;
constexpr std::size_t kMaxPrintedBytes = 1 << 20;
constexpr std::size_t kMaxFilteredKinds = 100;

OrProblem<void> check_visible(const Request& request, const GrainId& grain) {
  if (const Status valid = grain.validate(); !valid)
    return problem(Problem::invalid_argument, valid.error().message());
  if (Grant{request.role, request.kinds}.allows(grain.kind())) return {};
  return problem(Problem::forbidden,
                 "the caller may not read the events of the kind \"" + grain.kind() + "\"");
}

OrProblem<std::vector<std::string>> kinds_to_read(const Request& request) {
  std::vector<std::string> kinds;
  for (std::string_view rest = request.query_value("kind"); !rest.empty();) {
    const std::string_view kind = pop_item(rest);
    if (auto visible = check_visible(request, GrainId(kind, "0")); !visible)
      return problem(std::move(visible).error());
    if (kinds.size() == kMaxFilteredKinds)
      return problem(Problem::invalid_argument,
                     "kind has more than " + std::to_string(kMaxFilteredKinds) + " kinds");
    kinds.emplace_back(kind);
  }
  return kinds.empty() ? request.kinds : kinds;
}

// Returns nothing if the request is for the feed.
std::optional<std::string> actor_to_read(const Request& request) {
  if (const std::string_view kind = request.param("kind"); !kind.empty())
    return std::string(kind).append("/").append(request.param("name"));
  if (request.has_query("actor")) return std::string(request.query_value("actor"));
  return {};
}

std::string stored_event_json(const storage::EventQuery& query, const storage::EventRow& row,
                              const std::string& message) {
  Json head;
  head.set("kind", "StoredEvent").set("cursor", query.cursor_of(row).text());
  head.set("id", storage::event_id(row));
  head.set("time", format_timestamp(row.at)).set("actor", row.id).set("number", row.number);
  std::string json = head.set("messageType", row.event.type).dump();
  json.back() = ',';
  return json.append(R"("message":)").append(message).append("}");
}

// Rows whose messages are being printed.
struct PageInPrint {
  PageInPrint(storage::EventQuery asked, storage::EventPage read, EventReader::Done callback)
      : query(std::move(asked)),
        rows(std::move(read)),
        texts(rows.events.size()),
        done(std::move(callback)) {}

  OrProblem<PrintedPage> finish(bool is_late) const {
    PrintedPage page{.next = rows.next, .has_more = rows.has_more, .is_late = is_late};
    for (std::size_t i = 0, bytes = 0; i < texts.size(); ++i) {
      if (bytes > kMaxPrintedBytes) {
        page.next = page.events.back().cursor;
        page.has_more = true;
        break;
      }
      if (!texts[i]) return problem(texts[i].error());
      const storage::EventRow& row = rows.events[i];
      page.events.push_back(
          {query.cursor_of(row), row.id, stored_event_json(query, row, *texts[i])});
      bytes += page.events.back().json.size();
    }
    return page;
  }

  const storage::EventQuery query;
  storage::EventPage rows;
  std::vector<OrProblem<std::string>> texts;
  EventReader::Done done;
  std::size_t elsewhere = 0;  // the texts that newer members have yet to send
};

}  // namespace

OrProblem<storage::EventQuery> event_query_of(const operations::LocalNode& node,
                                              const Request& request) {
  // Other lists are read in that way. Ignoring it would repeat the first page for ever.
  if (request.has_query("page"))
    return problem(
        Problem::invalid_argument,
        "the feed does not use the parameter page: pass the value of next as the parameter after");
  storage::EventQuery query;
  if (const auto actor = actor_to_read(request)) {
    if (request.has_query("kind") || (request.has_query("actor") && !request.param("kind").empty()))
      return problem(Problem::invalid_argument, "the events of one actor have no further filter");
    if (auto visible = check_visible(request, GrainId(*actor)); !visible)
      return problem(std::move(visible).error());
    query.id = stored_id(node, *actor);
  } else {
    auto kinds = kinds_to_read(request);
    if (!kinds) return problem(std::move(kinds).error());
    query.kinds = *std::move(kinds);
  }

  const auto last = query_number(request, "last", -1, 0, std::numeric_limits<std::int64_t>::max());
  if (!last) return problem(last.error());
  // A client that reconnects repeats its first request, with the cursor that it has reached.
  std::string_view after = request.header("last-event-id");
  if (after.empty()) after = request.query_value("after");
  if (!after.empty()) {
    const auto cursor = storage::EventCursor::parse(after);
    if (!cursor) return disclosed_problem(cursor.error());
    query.after = *cursor;
  } else if (*last >= 0) {
    query.last = *last;
  }

  const auto limit = query_number(request, "limit", 100, 1, kMaxEventsPerPage);
  if (!limit) return problem(limit.error());
  query.limit = static_cast<std::size_t>(*limit);
  return query;
}

std::string PrintedPage::json() const {
  std::string items;
  for (const PrintedEvent& event : events)
    items.append(items.empty() ? "" : ",").append(event.json);
  return R"({"items":[)" + items + R"(],"next":")" + next.text() + R"(","hasMore":)" +
         (has_more ? "true" : "false") + "}\n";
}

std::vector<OrProblem<storage::EventPage>> EventReader::read(
    std::span<const storage::EventQuery> queries) {
  using Page = OrProblem<storage::EventPage>;
  if (!store_) {
    auto opened = StateStore::of(node_, types_);
    if (!opened) return {Page(problem(std::move(opened).error()))};
    store_.emplace(*std::move(opened));
  }
  auto found = storage::read_event_pages(*store_->database, queries);
  if (!found) {
    store_.reset();
    return {Page(read_problem(found.error()))};
  }
  std::vector<Page> pages;
  for (Result<storage::EventPage>& page : *found)
    pages.push_back(page ? Page(*std::move(page)) : Page(read_problem(page.error())));
  return pages;
}

void EventReader::print(const storage::EventQuery& query, storage::EventPage rows, Done done) {
  const auto page = std::make_shared<PageInPrint>(query, std::move(rows), std::move(done));
  const auto types = types_.get();
  const JsonStyle style{.is_lossless = true};
  for (std::size_t i = 0; i < page->texts.size(); ++i) {
    const std::string& id = page->rows.events[i].id;
    const std::string kind = id.substr(0, id.find('/'));
    const Converter converter(node_, types, node_.kinds().find(kind) == nullptr ? kind : "");
    storage::Value& event = page->rows.events[i].event;
    const Message message = Message::make<UnknownMessage>(event.type, std::move(event.bytes));
    if (auto text = converter.print_here(message, style)) {
      page->texts[i] = *std::move(text);
      continue;
    }
    ++page->elsewhere;
    converter.print_elsewhere(message, style, [loop = loop_, page, i](OrProblem<std::string> text) {
      loop.post([page, i, text = std::move(text)]() mutable {
        page->texts[i] = std::move(text);
        if (--page->elsewhere == 0) page->done(page->finish(/*is_late=*/true));
      });
    });
  }
  if (page->elsewhere == 0) page->done(page->finish(/*is_late=*/false));
}

}  // namespace goakt::server
