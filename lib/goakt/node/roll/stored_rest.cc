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
#include <set>
#include <string_view>
#include <utility>

namespace goakt::roll {

namespace {

constexpr std::size_t kSearchedPage = 1'000;
// The search is part of one request.
constexpr std::chrono::seconds kSearchTime{5};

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

// Looks for one stored value of each of some types.
class TypeSearch {
 public:
  TypeSearch(storage::Connection& database, std::set<std::string> types)
      : database_(database), types_(std::move(types)) {}

  Result<std::vector<std::string>> run(std::int64_t last_old_event) && {
    GOAKT_CHECK(search_events(last_old_event));
    GOAKT_CHECK(search_messages());
    GOAKT_CHECK(search_states());
    if (is_cut_short_)
      lines_.push_back("possibly data of new types such as " + *types_.begin() +
                       ", because the database is too large to be searched");
    return std::move(lines_);
  }

 private:
  bool goes_on() {
    is_cut_short_ = !types_.empty() && SystemClock::instance().now() >= deadline_;
    return !types_.empty() && !is_cut_short_;
  }

  void note(const char* what, const std::string& type, const std::string& id) {
    if (types_.erase(type) != 0)
      lines_.push_back(what + (" of the new type " + type) + ", for example of " + id);
  }

  Status search_events(std::int64_t after) {
    while (goes_on()) {
      GOAKT_TRY(const storage::EventRows page,
                database_.list_events({{}, after, kSearchedPage, /*omits_bodies=*/true}));
      if (page.rows.empty()) break;
      for (const storage::EventRow& row : page.rows) note("events", row.event.type, row.id);
      after = page.rows.back().position;
    }
    return {};
  }

  Status search_messages() {
    for (storage::MessageQuery query{.limit = kSearchedPage}; goes_on();) {
      GOAKT_TRY(const auto rows, database_.list_messages(query));
      if (rows.empty()) break;
      for (const storage::MessageRow& row : rows)
        if (const auto body = storage::decode_message_body(row.message.body))
          note("messages", body->message.type, row.id);
      query.after_id = rows.back().id;
      query.after_number = rows.back().message.number;
    }
    return {};
  }

  Status search_states() {
    for (std::string after; goes_on();) {
      GOAKT_TRY(const auto rows, database_.list_actors({}, after, kSearchedPage));
      if (rows.empty()) break;
      for (const storage::ActorRow& row : rows) note("states", row.state.type, row.id);
      after = rows.back().id;
    }
    return {};
  }

  storage::Connection& database_;
  std::set<std::string> types_;  // that have not been found yet
  const TimePoint deadline_ = SystemClock::instance().now() + kSearchTime;
  bool is_cut_short_ = false;
  std::vector<std::string> lines_;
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

Result<std::vector<std::string>> find_stored_rest(const operations::LocalNode& node,
                                                  const records::OldStore& before) {
  const auto database = connect_to_store(node);
  if (!database) return std::vector<std::string>();
  // A node adds its types to the catalog before it stores any of them.
  GOAKT_TRY(const storage::TypeCatalog catalog, catalog_of(*database));
  std::set<std::string> added;
  for (const auto& type : catalog.types)
    if (std::ranges::count(before.types, digest_of_stored_type(type.first)) == 0)
      added.insert(type.first);
  return TypeSearch(*database, std::move(added)).run(before.last_event);
}

}  // namespace goakt::roll
