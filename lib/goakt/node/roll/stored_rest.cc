#include "goakt/node/roll/stored_rest.h"

#include "goakt/base/clock.h"
#include "goakt/base/hash.h"
#include "goakt/durable/catalog/type_catalog.h"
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
#include <string_view>
#include <utility>

namespace goakt::roll {

namespace {

constexpr std::size_t kSearchedPage = 1'000;
// For each request.
constexpr std::chrono::seconds kSearchTime{2};

std::uint32_t digest_of_stored_type(std::string_view name) {
  const std::uint64_t hash = stable_hash(name);
  return static_cast<std::uint32_t>(hash ^ (hash >> 32));
}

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
  GOAKT_TRY(const storage::TypeCatalog catalog, catalog_of(database));
  for (const auto& type : catalog.types)
    if (std::ranges::count(roll.old_store.types, digest_of_stored_type(type.first)) == 0)
      search.types.insert(type.first);
  return search;
}

// Looks for one stored value of each of some types.
class TypeSearch {
 public:
  TypeSearch(storage::Connection& database, StoredSearch& at) : database_(database), at_(at) {}

  bool has_ended() const { return at_.types.empty() || at_.table == Table::none; }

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

  void note(const char* what, const std::string& type, const std::string& id) {
    if (at_.types.erase(type) != 0)
      at_.lines.push_back(what + (" of the new type " + type) + ", for example of " + id);
  }

  Status read_events() {
    GOAKT_TRY(const storage::EventRows page,
              database_.list_events({{}, at_.after_number, kSearchedPage, /*omits_bodies=*/true}));
    for (const storage::EventRow& row : page.rows) note("events", row.event.type, row.id);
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
        note("messages", body->message.type, row.id);
    at_.after_id = rows.back().id;
    at_.after_number = rows.back().message.number;
    return {};
  }

  Status read_states() {
    GOAKT_TRY(const auto rows, database_.list_actors({}, at_.after_id, kSearchedPage));
    if (rows.empty()) return go_to(Table::none);
    for (const storage::ActorRow& row : rows) note("states", row.state.type, row.id);
    at_.after_id = rows.back().id;
    return {};
  }

  storage::Connection& database_;
  StoredSearch& at_;
};

}  // namespace

Result<records::OldStore> describe_store(const operations::LocalNode& node) {
  records::OldStore store;
  const auto database = connect_to_store(node);
  if (!database) return store;
  // The catalog also has the types of versions that were rolled back, so it stands in only for
  // members that run other kinds than this one.
  const cluster::ClusterView view = node.view();
  const auto differs = [&](const cluster::Member& peer) {
    return peer.status.has_reported() &&
           peer.status.app_build.digest != view.self().status.app_build.digest;
  };
  storage::TypeCatalog known;
  if (std::ranges::any_of(view.peers(), differs)) {
    GOAKT_TRY(known, catalog_of(*database));
  }
  known.add(node::storable_descriptors(node.kinds()));
  for (const auto& type : known.types) store.types.push_back(digest_of_stored_type(type.first));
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
