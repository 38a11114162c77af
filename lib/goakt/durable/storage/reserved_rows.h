#pragma once

#include "goakt/base/result.h"
#include "goakt/base/text.h"
#include "goakt/durable/storage/engine.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

// Nodes keep some records of their own in the table of the grains' states, where backups cover them
// and release 3.0 expects them. They are not grains: no kind may have their names, and whatever is
// shown to users goes through the functions below instead of those of the Connection.
namespace goakt::storage {

// A kind name that applications may not use, because the node stores records of its own under that
// name in the table of grain states.
struct ReservedKind {
  std::string_view name;
  std::string_view purpose;
  std::string_view hint = {};
};

// The NAME is that of a cluster.
inline constexpr ReservedKind kRulesRows{"goaktd.placement", "the copy of the placement rules",
                                         "use goaktctl placement get and goaktctl placement apply"};
// See WriteCheck.
inline constexpr ReservedKind kTrialRows{"goakt.trial", "the nodes' trial writes"};
inline constexpr ReservedKind kReservedKinds[] = {kRulesRows, kTrialRows};

// Takes a kind, or an id that begins with KIND/. Returns null if it is one for grains.
inline const ReservedKind* find_reserved_kind(std::string_view id) {
  for (const ReservedKind& kind : kReservedKinds)
    if (equal_ignoring_case(id.substr(0, id.find('/')), kind.name)) return &kind;
  return nullptr;
}

// As Connection::list_actors(), without the reserved rows.
inline Result<std::vector<ActorRow>> list_grain_rows(Connection& database, std::string_view prefix,
                                                     std::string after, std::size_t limit) {
  std::vector<ActorRow> grains;
  for (bool has_more = true; has_more && grains.size() < limit;) {
    const std::size_t wanted = limit - grains.size();
    GOAKT_TRY(std::vector<ActorRow> rows, database.list_actors(prefix, after, wanted));
    has_more = rows.size() == wanted;
    if (has_more) after = rows.back().id;
    for (ActorRow& row : rows)
      if (find_reserved_kind(row.id) == nullptr) grains.push_back(std::move(row));
  }
  return grains;
}

// As Connection::status(), but StoreStatus::actors does not count the reserved rows.
inline Result<StoreStatus> status_of_grains(Connection& database) {
  constexpr std::size_t kMaxRowsOfKind = 1'000;  // A kind has at most one for each datacenter.
  GOAKT_TRY(StoreStatus status, database.status());
  for (const ReservedKind& kind : kReservedKinds) {
    GOAKT_TRY(const std::vector<ActorRow> rows,
              database.list_actors(std::string(kind.name) + "/", "", kMaxRowsOfKind));
    status.actors = std::max<std::int64_t>(0, status.actors - std::ssize(rows));
  }
  return status;
}

}  // namespace goakt::storage
