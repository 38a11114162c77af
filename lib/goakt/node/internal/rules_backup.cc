#include "goakt/node/internal/rules_backup.h"

#include "goakt/actor/system.h"
#include "goakt/base/async/blocking_pool.h"
#include "goakt/base/mutex.h"
#include "goakt/base/replace_file.h"
#include "goakt/config/data_directory.h"
#include "goakt/config/node_keys.h"
#include "goakt/config/topology.h"
#include "goakt/durable/storage/repair.h"
#include "goakt/durable/storage/reserved_rows.h"
#include "goakt/durable/storage/storage_client.h"
#include "goakt/durable/transactions/state_access.h"

#include <google/protobuf/wrappers.pb.h>

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <filesystem>
#include <fstream>
#include <functional>
#include <memory>
#include <sstream>
#include <utility>

namespace goakt::node {

namespace {

using cluster::PlacementRules;
using RulesPtr = std::shared_ptr<const PlacementRules>;

constexpr int kRulesRowAttempts = 4;
constexpr std::chrono::seconds kRulesDiskTimeout{10};

// Returns false if `copy` had all changes.
bool add_changes(PlacementRules& copy, const PlacementRules& rules) {
  const PlacementRules before = copy;
  copy.merge(rules);
  return copy != before;
}

// Maintains a backup of the cluster's placement rules in a reserved row of the database that holds
// the durable grains. Thread-safe.
class RulesRow {
 public:
  explicit RulesRow(std::string id) : id_(std::move(id)) {}

  // Returns the copy after the merge. Blocks.
  Result<PlacementRules> merge(storage::Connection& database, const PlacementRules& rules) {
    for (int attempt = 0; attempt < kRulesRowAttempts; ++attempt) {
      GOAKT_TRY(Contents row, read(database));
      if (!add_changes(row.rules, rules)) return std::move(row.rules);
      google::protobuf::StringValue text;
      text.set_value(row.rules.encode());
      const storage::Repair write = storage::put_state(
          id_, row.version, {std::string(text.GetTypeName()), text.SerializeAsString()});
      GOAKT_TRY(const auto version, storage::apply_repair(database, write));
      if (version) return remember({*version, write.state->bytes.size(), row.rules}).rules;
    }
    return fail(ErrorCode::state_conflict, "other members keep changing " + id_);
  }

 private:
  struct Contents {
    std::int64_t version = 0;
    std::size_t size = 0;
    PlacementRules rules = {};
  };

  // A list has no states, so it shows cheaply whether the row is still the one that was seen last.
  // The size is compared too, because a restored database uses its versions again.
  Result<Contents> read(storage::Connection& database) {
    GOAKT_TRY(const auto listed, database.list_actors(id_, "", 1));
    if (listed.empty() || listed.front().id != id_) return remember({});
    {
      MutexLock lock(mutex_);
      if (listed.front().version == last_.version && listed.front().size == last_.size)
        return last_;
    }
    GOAKT_TRY(const auto row, database.get_actor(id_));
    if (!row) return remember({});
    google::protobuf::StringValue text;
    if (!text.ParseFromString(row->state.bytes)) text.Clear();
    return remember({row->version, row->size, cluster::stored_rules(text.value())});
  }

  Contents remember(Contents row) {
    MutexLock lock(mutex_);
    last_ = row;
    return row;
  }

  const std::string id_;
  Mutex mutex_;
  Contents last_ GOAKT_GUARDED_BY(mutex_);
};

Result<PlacementRules> merge_into_file(const std::filesystem::path& path,
                                       const PlacementRules& rules) {
  std::ostringstream text;
  text << std::ifstream(path).rdbuf();
  PlacementRules copy = cluster::stored_rules(text.str());
  if (!add_changes(copy, rules)) return copy;
  std::error_code ignored;  // replace_file() reports a directory that is missing.
  std::filesystem::create_directories(path.parent_path(), ignored);
  GOAKT_CHECK(replace_file(path, copy.encode()));
  return copy;
}

cluster::RulesBackup backup_in_row(storage::Client& client, const std::string& id) {
  const auto row = std::make_shared<RulesRow>(id);
  return [&client, row](const RulesPtr& rules, const Callback<PlacementRules>& done) {
    const auto copy = std::make_shared<PlacementRules>();
    const auto merge = [row, rules, copy](storage::Connection& database) -> Status {
      GOAKT_TRY(*copy, row->merge(database, *rules));
      return {};
    };
    client.run_for_node(merge, [copy, done](Status merged) {
      if (!merged) return done(unexpected(std::move(merged).error()));
      done(std::move(*copy));
    });
  };
}

// Runs `merge`, which blocks, on a thread of its own. Fails with `code` while `medium` hangs.
cluster::RulesBackup backup_on_thread(
    std::function<Result<PlacementRules>(const PlacementRules&)> merge, ErrorCode code,
    const std::string& medium) {
  const auto writer = std::make_shared<BlockingPool>("goakt-rules", 1, ThreadRole::shared);
  return [=](const RulesPtr& rules, const Callback<PlacementRules>& done) {
    if (writer->saturated_for() > kRulesDiskTimeout)
      return done(fail(code, medium + " does not respond"));
    writer->submit([merge, rules, done] { done(merge(*rules)); });
  };
}

// A standby does not hold the store lease, but the row of its datacenter is its own. So it connects
// as a tool does, to which the lease does not apply.
cluster::RulesBackup backup_beside_lease(const storage::Client& client, const std::string& id) {
  const std::shared_ptr<storage::Connection> database = client.connect({});
  const auto row = std::make_shared<RulesRow>(id);
  return backup_on_thread(
      [database, row](const PlacementRules& rules) { return row->merge(*database, rules); },
      ErrorCode::state_unavailable, "the database");
}

cluster::RulesBackup backup_in_file(const std::string& path) {
  const auto merge = [path](const PlacementRules& rules) { return merge_into_file(path, rules); };
  const cluster::RulesBackup on_thread =
      backup_on_thread(merge, ErrorCode::request_timeout, "the disk of " + path);
  return [merge, on_thread](const RulesPtr& rules, const Callback<PlacementRules>& done) {
    // A node that starts only reads, so a cluster without rules needs no thread.
    if (rules->revision == 0) return done(merge(*rules));
    on_thread(rules, done);
  };
}

}  // namespace

cluster::RulesBackup make_rules_backup(ActorSystem& system, const config::Settings& settings) {
  // Each datacenter is a cluster with its own rules, even if they share a database.
  std::string cluster_name(system.name());
  const config::Topology topology = config::topology_of(settings);
  if (topology.is_datacenter) cluster_name += "." + settings.get(config::kDatacenterName);
  if (storage::Client* const client = state_client(system)) {
    const std::string id = std::string(storage::kRulesRows.name) + "/" + cluster_name;
    return topology.is_datacenter && topology.has_store_lease ? backup_beside_lease(*client, id)
                                                              : backup_in_row(*client, id);
  }
  return backup_in_file(config::data_directory(settings) + "/placement-" + cluster_name + ".json");
}

}  // namespace goakt::node
