#include "goakt/node/known_store.h"

#include "goakt/base/formats/plain_text.h"
#include "goakt/base/formats/read_file.h"
#include "goakt/base/replace_file.h"
#include "goakt/config/data_directory.h"
#include "goakt/config/node_keys.h"
#include "goakt/config/topology.h"

#include <system_error>
#include <utility>

namespace goakt::node {

namespace {

bool is_alone_on_sqlite(const config::Settings& settings) {
  return settings.get(config::kStateEngine) == "sqlite" &&
         !config::topology_of(settings).is_cluster;
}

std::filesystem::path file_of_store_id(const config::Settings& settings) {
  // Each of the programs that share a directory may have a SQLite file of its own.
  if (settings.get(config::kStateStoreId) == "any" ||
      (config::shares_data_directory(settings) && is_alone_on_sqlite(settings)))
    return {};
  return config::data_directory(settings) + "/store-" + settings.get(config::kSystemName) + ".id";
}

Uuid read_store_id(const std::filesystem::path& file) {
  return Uuid::parse(trimmed(read_text_file(file).value_or(""))).value_or(Uuid());
}

}  // namespace

KnownStore::KnownStore(const config::Settings& settings, Logger log)
    : log_(std::move(log)),
      relies_on_memory_(settings.get(config::kStateStoreId) == "auto"),
      is_in_data_directory_(config::is_alone_on_default_file(settings)),
      file_(file_of_store_id(settings)),
      id_(Uuid::parse(settings.get(config::kStateStoreId)).value_or(read_store_id(file_))) {}

Status KnownStore::check(Uuid store) const {
  const Uuid known = id();
  if (known.is_none() || known == store) return {};
  return fail(ErrorCode::state_unavailable,
              describe_other_store(store, known.to_string(),
                                   relies_on_memory_ ? file_.string() : "state.store-id"));
}

Status KnownStore::accept(Uuid store) {
  GOAKT_CHECK(check(store));
  accepted_.set(store);
  return {};
}

void KnownStore::remember(Uuid store) {
  if (file_.empty() || (!relies_on_memory_ && store != id())) return;
  // A store inside data.dir cannot be confused with another, and deleting it means a new start.
  if (is_in_data_directory_) {
    std::error_code ignored;
    std::filesystem::remove(file_, ignored);
    return;
  }
  id_.set(store);
  if (read_store_id(file_) == store) return;
  if (const Status written = replace_data_file(file_, store.to_string() + "\n");
      !written && relies_on_memory_)
    log_.warn("the node cannot remember its store; make data.dir writable, or set state.store-id",
              {{"store", store.to_string()}, {"error", written.error().message()}});
}

bool keeps_store_in_data_directory(const config::Settings& settings) {
  if (config::has_default_sqlite_file(settings)) return true;
  if (settings.get(config::kStateEngine) != "sqlite") return false;
  const std::string& path = settings.get(config::kStateSqlitePath);
  std::error_code ignored;
  const std::filesystem::path inside =
      std::filesystem::relative(path, config::data_directory(settings), ignored);
  return !config::shares_data_directory(settings) && !inside.empty() && *inside.begin() != "..";
}

std::string describe_other_store(Uuid found, const std::string& known, const std::string& source) {
  return "the store has the id " + found.to_string() + " instead of " + known + ", which " +
         source +
         " names; correct the settings state.*, or accept this store with --state.store-id=" +
         found.to_string();
}

}  // namespace goakt::node
