#include "goakt/node/roll/stored_rest.h"

#include "goakt/base/clock.h"
#include "goakt/durable/activities/activity.h"
#include "goakt/durable/catalog/type_catalog.h"
#include "goakt/durable/storage/durable_work.h"
#include "goakt/durable/storage/engine.h"
#include "goakt/durable/storage/message_body.h"
#include "goakt/durable/storage/storage_client.h"
#include "goakt/durable/transactions/state_access.h"
#include "goakt/node/type_check.h"

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <utility>

namespace goakt::roll {

namespace {

constexpr std::size_t kSearchedPage = 1'000;
// For each request.
constexpr std::chrono::seconds kSearchTime{2};

std::unique_ptr<storage::Connection> connect_to_store(const operations::LocalNode& node) {
  const storage::Client* const client = state_client(node.system());
  if (client == nullptr || !client->options().engine) return nullptr;
  return client->connect(node.system().name());
}

Result<storage::TypeCatalog> catalog_of(storage::Connection& database) {
  GOAKT_TRY(const std::string stored, database.read_catalog());
  return storage::TypeCatalog::parse(stored);
}

Result<StoredSearch> begin_stored_search(storage::Connection& database, const records::Roll& roll) {
  GOAKT_TRY(const storage::StoreStatus status, database.status());
  StoredSearch search{.roll_id = roll.id,
                      .turn = roll.turn,
                      .after_number = roll.old_store.last_event,
                      .last_event = status.last_event};
  // A node adds its types to the catalog before it stores any of them.
  GOAKT_TRY(storage::TypeCatalog catalog, catalog_of(database));
  search.added = NewFields(roll.old_store, std::move(catalog));
  search.types = search.added.types();
  search.fields = search.added.fields();
  for (const std::string& field : search.added.changed_fields())
    search.lines.push_back("the new type of the field " + field +
                           ", with which the old version does not start");
  return search;
}

// Returns the message itself unless it is an activity that waits.
storage::Value with_request_unwrapped(storage::Value message) {
  StoredActivity activity;
  if (!storage::is_unfinished_activity(message) || !activity.ParseFromString(message.bytes))
    return message;
  const std::string& url = activity.request().type_url();
  return {url.substr(url.rfind('/') + 1), activity.request().value()};
}

// Looks for one stored value of each of some types and fields.
class TypeSearch {
 public:
  TypeSearch(storage::Connection& database, StoredSearch& at) : database_(database), at_(at) {}

  bool has_ended() const {
    return at_.table == Table::none ||
           (at_.types.empty() && (at_.fields.empty() || at_.table == Table::states));
  }

  Status read_page() {
    if (at_.table == Table::events) return read_events();
    return at_.table == Table::messages ? read_messages() : read_states();
  }

 private:
  using Table = StoredSearch::Table;

  Status go_to(Table table) {
    at_.table = table;
    at_.after_id.clear();
    at_.after_number = 0;
    return {};
  }

  void note(const char* what, const storage::Value& value, const std::string& id) {
    const auto add_line = [&](const char* change, const std::string& name) {
      at_.lines.push_back(std::string(what) + change + name + ", for example of " + id);
    };
    if (at_.types.erase(value.type) != 0) add_line(" of the new type ", value.type);
    for (const std::string& field : at_.added.fields_in(value))
      if (at_.fields.erase(field) != 0) add_line(" with the new field ", field);
  }

  Status read_events() {
    const storage::EventRange range{
        .after = at_.after_number, .limit = kSearchedPage, .omits_bodies = at_.fields.empty()};
    GOAKT_TRY(const storage::EventRows page, database_.list_events(range));
    for (const storage::EventRow& row : page.rows) note("events", row.event, row.id);
    if (page.rows.empty() || page.rows.back().position >= at_.last_event)
      return go_to(Table::messages);
    at_.after_number = page.rows.back().position;
    return {};
  }

  Status read_messages() {
    storage::MessageQuery query{.limit = kSearchedPage};
    query.after_id = at_.after_id;
    query.after_number = at_.after_number;
    GOAKT_TRY(const auto rows, database_.list_messages(query));
    if (rows.empty()) return go_to(Table::states);
    for (const storage::MessageRow& row : rows)
      if (const auto body = storage::decode_message_body(row.message.body))
        note("messages", with_request_unwrapped(body->message), row.id);
    at_.after_id = rows.back().id;
    at_.after_number = rows.back().message.number;
    return {};
  }

  Status read_states() {
    GOAKT_TRY(const auto rows, database_.list_actors({}, at_.after_id, kSearchedPage));
    if (rows.empty()) return go_to(Table::none);
    for (const storage::ActorRow& row : rows) note("states", {row.state.type, {}}, row.id);
    at_.after_id = rows.back().id;
    return {};
  }

  storage::Connection& database_;
  StoredSearch& at_;
};

}  // namespace

Result<records::OldStore> describe_store(const operations::LocalNode& node) {
  const auto database = connect_to_store(node);
  if (!database) return records::OldStore();
  // The catalog also has the types of versions that were rolled back, so it stands in only for
  // members that run other kinds than this one.
  const cluster::ClusterView view = node.view();
  const auto differs = [&](const cluster::Member& peer) {
    return peer.status.has_reported() &&
           peer.status.app_build.digest != view.self().status.app_build.digest;
  };
  GOAKT_TRY(const storage::TypeCatalog stored, catalog_of(*database));
  records::OldStore store = describe_types(
      std::ranges::any_of(view.peers(), differs) ? stored : storage::TypeCatalog(), stored,
      node::storable_descriptors(node.kinds()), node.kinds().accepted_changes);
  GOAKT_TRY(const storage::StoreStatus status, database->status());
  store.last_event = status.last_event;
  return store;
}

Result<std::optional<std::vector<std::string>>> find_stored_rest(const operations::LocalNode& node,
                                                                 const records::Roll& roll,
                                                                 StoredSearch& search) {
  using Lines = std::optional<std::vector<std::string>>;
  const auto database = connect_to_store(node);
  if (!database) return Lines(std::in_place);
  if (search.roll_id != roll.id || search.turn != roll.turn) {
    GOAKT_TRY(search, begin_stored_search(*database, roll));
  }
  const TimePoint deadline = SystemClock::instance().now() + kSearchTime;
  for (TypeSearch pages(*database, search); !pages.has_ended();) {
    if (SystemClock::instance().now() >= deadline) return Lines();
    GOAKT_CHECK(pages.read_page());
  }
  return Lines(search.lines);
}

}  // namespace goakt::roll
