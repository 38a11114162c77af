#pragma once

#include "goakt/base/export.h"
#include "goakt/cluster/members/cluster_view.h"
#include "goakt/cluster/records/snapshot.h"
#include "goakt/node/declarations/declaration.h"

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

// Turns the declarations of one source into changes of the records. Pure.
namespace goakt::declarations {

// What the members have said about their actors.
struct Observed {
  // The declared actors that run, and whether a stop would lose their state.
  std::map<std::string, bool> running = {};
  // The declared names that actors of other kinds have.
  std::set<std::string> taken = {};
  // False if a member has not responded.
  bool is_complete = true;
  // The actors, declared or not, that have one of the names_in_doubt(), with their kinds. That of
  // an actor which waits in the database of a standalone node is empty.
  std::map<std::string, std::string> kinds = {};
  // Those of them that the submission declares with other options than they have.
  std::set<std::string> outdated = {};
};

struct Submission {
  std::string source = {};
  Declarations declarations = {};
  // Removes what the source has declared before, but no longer does.
  bool prunes = false;
};

// What a submission does to one actor and its descendants.
struct ActorChange {
  enum class Action : std::uint8_t { start, adopt, restart, stop };

  Action action;
  std::string path;
  std::string kind;
  std::string reason;
  bool loses_state = false;
};

struct DeclarationChange {
  std::string key;
  std::optional<Declaration> before;
  std::optional<Declaration> after;
};

// Why the declaration with that key cannot be accepted. The key may be one of another source.
struct Refusal {
  std::string key;
  std::string field;
  std::string detail;
};

struct Changes {
  // If there are any, the transaction is unchanged.
  std::vector<Refusal> refusals = {};
  std::vector<DeclarationChange> declarations = {};
  std::vector<ActorChange> actors = {};
  // The keys that stay only because the submission does not prune.
  std::vector<std::string> unpruned = {};
  // The kinds that any source spreads over node zones, and those that no longer are, in lower case.
  std::set<std::string> spread_kinds = {};
  std::set<std::string> unspread_kinds = {};
};

// Returns the names that the submission concerns, and of which no member has said that they run.
GOAKT_INTERNAL_API std::set<std::string> names_in_doubt(const Submission& submission,
                                                        const Observed& observed,
                                                        const cluster::ClusterView& view,
                                                        bool is_clustered,
                                                        const Declarations& before);

// Writes the declarations, retires the actors that no longer satisfy them, and ends the other holds
// of this source and of the configuration. The transaction depends on all declarations, so two
// submissions take effect one after the other.
GOAKT_INTERNAL_API Changes submit(const Submission& submission, const Observed& observed,
                                  const cluster::ClusterView& view, bool is_clustered,
                                  records::Transaction& transaction);

// Returns the declarations after this member has listed `own` in its configuration. An entry that
// no present member lists is no longer declared, but its actor is not stopped.
GOAKT_INTERNAL_API Declarations with_configuration(Declarations all, const Declarations& own,
                                                   const cluster::ClusterView& view);

// Writes the differences, and returns them.
GOAKT_INTERNAL_API std::vector<DeclarationChange> write_declarations(
    const Declarations& before, const Declarations& after, records::Transaction& transaction);

// Returns all declarations, and makes the transaction depend on them.
GOAKT_INTERNAL_API Declarations read_declarations(records::Transaction& transaction);

}  // namespace goakt::declarations
