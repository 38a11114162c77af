#include "goakt/node/declarations/changes.h"

#include "goakt/base/formats/type_names.h"
#include "goakt/base/names.h"
#include "goakt/cluster/placement/host.h"
#include "goakt/node/declarations/desired_state.h"

#include <algorithm>
#include <utility>

namespace goakt::declarations {

namespace {

using Action = ActorChange::Action;

Declarations merge_submission(Declarations all, const Submission& submission, Changes& changes) {
  std::erase_if(all, [&](const auto& entry) {
    if (entry.second.source != submission.source || submission.declarations.contains(entry.first))
      return false;
    if (!submission.prunes) changes.unpruned.push_back(entry.first);
    return submission.prunes;
  });
  for (const auto& [key, declared] : submission.declarations) {
    Declaration& stored = all.try_emplace(key, declared).first->second;
    if (stored.source == submission.source)
      stored = declared;
    else
      changes.refusals.push_back({key, "name", "is declared by the source " + stored.source});
  }
  return all;
}

void check_wanted(const Submission& submission, const Wanted& former, const Wanted& wanted,
                  const Observed& observed, const records::Snapshot& holds,
                  std::vector<Refusal>& refusals) {
  if (!wanted.beyond_limit.empty())
    refusals.push_back({wanted.beyond_limit, "count",
                        "would give the cluster more than " + std::to_string(kMaxActors) +
                            " declared actors, which is the limit"});
  for (const auto& [path, second] : wanted.duplicates) {
    const WantedActor& first = wanted.actors.at(path);
    const bool is_second_own = submission.declarations.contains(second.key());
    if (!is_second_own && !submission.declarations.contains(first.key())) continue;
    const WantedActor& other = is_second_own ? first : second;
    refusals.push_back({(is_second_own ? second : first).key(), "name",
                        "declares the actor " + path + ", as does " + other.key() +
                            " of the source " + other.declared().source});
  }
  for (const auto& [path, actor] : wanted.actors) {
    if (former.actors.contains(path) || actor.declared().source != submission.source) continue;
    if (last_name_of(path).size() > names::kMaxLength)
      refusals.push_back({actor.key(), "name", "is too long for a suffix"});
    if (hold_of(holds, path) == Hold::retired) continue;
    const auto found = observed.kinds.find(path);
    if (found != observed.kinds.end() && !found->second.empty() &&
        !names::is_same_type(found->second, actor.declared().kind))
      refusals.push_back({actor.key(), "kind",
                          "differs from " + found->second + ", the kind of the actor " + path +
                              ", which is running; stop that actor first"});
  }
}

bool has_ancestor_in(const std::set<std::string>& paths, const std::string& path) {
  for (std::string above = parent_of(path); !above.empty(); above = parent_of(above))
    if (paths.contains(above)) return true;
  return false;
}

// An actor that no member has reported may be moving, wait with a stored snapshot, or run on a
// member that is silent.
bool would_lose_state(const std::string& path, const Observed& observed) {
  if (const auto found = observed.running.find(path); found != observed.running.end())
    return found->second;
  const std::string top = top_of(path);
  return !observed.running.contains(top) && (!observed.is_complete || observed.kinds.contains(top));
}

// Returns their paths.
std::set<std::string> retire_outdated(const Submission& submission, const Wanted& former,
                                      const Wanted& wanted, const Observed& observed,
                                      records::Transaction& transaction, Changes& changes) {
  std::set<std::string> retired;
  const auto retire = [&](Action action, const std::string& path, const WantedActor& actor,
                          const char* reason) {
    changes.actors.push_back(
        {action, path, actor.declared().kind, reason, would_lose_state(path, observed)});
    transaction.put(kHolds, path, Hold::retired);
    retired.insert(path);
  };
  for (const std::string& path : observed.outdated)
    if (const WantedActor* const actor = wanted.find(path);
        actor != nullptr && !former.actors.contains(path) &&
        hold_of(transaction.base(), path) != Hold::retired)
      retire(Action::restart, path, *actor, "it is running with other options");
  for (const auto& [path, old] : former.actors) {
    const WantedActor* const actor = wanted.find(path);
    if (old.declared().source != submission.source || has_ancestor_in(retired, path) ||
        observed.taken.contains(path) ||
        (actor != nullptr && is_same_actor(old.declared(), actor->declared())))
      continue;
    if (actor != nullptr)
      retire(Action::restart, path, *actor, "its kind or its options change");
    else
      retire(Action::stop, path, old, "it is no longer declared");
  }
  return retired;
}

void list_starts(const Submission& submission, const Wanted& former, const Wanted& wanted,
                 const Observed& observed, const std::set<std::string>& retired,
                 const records::Snapshot& holds, Changes& changes) {
  for (const auto& [path, actor] : wanted.actors) {
    if (observed.running.contains(path) || retired.contains(path) || has_ancestor_in(retired, path))
      continue;
    const std::optional<Hold> hold = hold_of(holds, path);
    const Declaration& declared = actor.declared();
    if (declared.source != submission.source &&
        (declared.source != kConfiguration || hold != Hold::stopped))
      continue;
    const bool is_new = !former.actors.contains(path);
    const bool is_adopted = is_new && !hold && observed.kinds.contains(path);
    // The registry lists no children, so those of an adopted actor are unknown.
    const bool may_run = is_new && !hold && observed.kinds.contains(top_of(path));
    const char* const reason = is_adopted                 ? "it is running"
                               : may_run                  ? "unless it is running already"
                               : is_new                   ? "it is new"
                               : hold == Hold::stopped    ? "an operator has stopped it"
                               : hold == Hold::passivated ? "it has been passivated"
                                                          : "it is missing";
    changes.actors.push_back(
        {is_adopted ? Action::adopt : Action::start, path, declared.kind, reason});
  }
}

void end_holds(const Submission& submission, const Wanted& wanted,
               records::Transaction& transaction) {
  for (const auto& hold : transaction.list(kHolds)) {
    const WantedActor* const actor = wanted.find(hold.key);
    const bool is_due = actor == nullptr || actor->declared().source == submission.source ||
                        (actor->declared().source == kConfiguration && hold.value == Hold::stopped);
    if (is_due && hold.value != Hold::retired) transaction.remove(kHolds, hold.key);
  }
}

std::set<std::string> spread_kinds_of(const Declarations& all) {
  std::set<std::string> kinds;
  for (const auto& [key, declared] : all)
    if (declared.spreads) kinds.insert(names::normalize_type(declared.kind));
  return kinds;
}

}  // namespace

std::set<std::string> names_in_doubt(const Submission& submission, const Observed& observed,
                                     const cluster::ClusterView& view, bool is_clustered,
                                     const Declarations& before) {
  Changes ignored;
  const Declarations after = merge_submission(before, submission, ignored);
  std::set<std::string> names;
  if (after == before) return names;
  for (const Declarations* const declarations : {&before, &after}) {
    const Wanted wanted = wanted_actors(*declarations, view, is_clustered);
    for (const auto& [path, actor] : wanted.actors) {
      if (actor.declared().source != submission.source) continue;
      for (const std::string& name : {path, top_of(path)})
        if (!observed.running.contains(name)) names.insert(name);
    }
  }
  return names;
}

Changes submit(const Submission& submission, const Observed& observed,
               const cluster::ClusterView& view, bool is_clustered,
               records::Transaction& transaction) {
  Changes changes;
  const Declarations before = read_declarations(transaction);
  const Declarations after = merge_submission(before, submission, changes);
  const Wanted former = wanted_actors(before, view, is_clustered);
  const Wanted changed = after == before ? Wanted() : wanted_actors(after, view, is_clustered);
  const Wanted& wanted = after == before ? former : changed;
  check_wanted(submission, former, changed, observed, transaction.base(), changes.refusals);
  if (!changes.refusals.empty()) return changes;

  changes.declarations = write_declarations(before, after, transaction);
  const auto retired = retire_outdated(submission, former, wanted, observed, transaction, changes);
  list_starts(submission, former, wanted, observed, retired, transaction.base(), changes);
  end_holds(submission, wanted, transaction);
  changes.spread_kinds = spread_kinds_of(after);
  for (const std::string& kind : spread_kinds_of(before))
    if (!changes.spread_kinds.contains(kind)) changes.unspread_kinds.insert(kind);
  return changes;
}

Declarations with_configuration(Declarations all, const Declarations& own,
                                const cluster::ClusterView& view) {
  const auto is_no_peer = [&](const std::string& node) {
    return std::ranges::none_of(view.members(), [&](const cluster::Member& member) {
      return member.is_peer() && cluster::is_named(member, node);
    });
  };
  for (auto& [key, declared] : all) std::erase_if(declared.listed_by, is_no_peer);
  const cluster::Member& self = view.self();
  for (const auto& [key, listed] : own) {
    Declaration& stored = all.try_emplace(key, listed).first->second;
    if (stored.source != kConfiguration) continue;
    std::vector<std::string> nodes = std::move(stored.listed_by);
    nodes.push_back(self.node.name.empty() ? self.id.text() : self.node.name);
    std::ranges::sort(nodes);
    stored = listed;
    stored.listed_by = std::move(nodes);
  }
  std::erase_if(all, [](const auto& entry) {
    return entry.second.source == kConfiguration && entry.second.listed_by.empty();
  });
  return all;
}

std::vector<DeclarationChange> write_declarations(const Declarations& before,
                                                  const Declarations& after,
                                                  records::Transaction& transaction) {
  std::vector<DeclarationChange> changes;
  for (const auto& [key, declared] : after) {
    const auto old = before.find(key);
    if (old != before.end() && old->second == declared) continue;
    transaction.put(kDeclarations, key, declared);
    changes.push_back({key, std::nullopt, declared});
    if (old != before.end()) changes.back().before = old->second;
  }
  for (const auto& [key, declared] : before) {
    if (after.contains(key)) continue;
    transaction.remove(kDeclarations, key);
    changes.push_back({key, declared, std::nullopt});
  }
  return changes;
}

Declarations read_declarations(records::Transaction& transaction) {
  Declarations all;
  for (auto& record : transaction.list(kDeclarations))
    all.emplace_hint(all.end(), std::move(record.key), std::move(record.value));
  return all;
}

}  // namespace goakt::declarations
