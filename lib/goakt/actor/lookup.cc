#include "goakt/actor/lookup.h"

#include "goakt/actor/internal/cell/name_table.h"
#include "goakt/actor/internal/system.h"
#include "goakt/actor/system.h"
#include "goakt/base/errors.h"
#include "goakt/base/grain_id.h"

#include <algorithm>
#include <array>
#include <vector>

namespace goakt {

namespace {

using internal::Cell;

constexpr std::string_view kScheme = "goakt://";
// The number of actors that an error lists.
constexpr std::size_t kMaxListed = 5;

// The actors that a name may mean.
struct Matches {
  Pid exact;
  std::array<Pid, kMaxListed> others;  // some of those that have a longer path that ends like this
  std::size_t other_count = 0;         // all of these
};

Matches look_up(const internal::System& system, std::string_view path, ActorScope scope) {
  const auto slash = path.rfind('/');
  std::string_view parents = path.substr(0, slash == std::string_view::npos ? 0 : slash);
  if (parents.starts_with('/')) parents.remove_prefix(1);
  const std::string_view name = path.substr(slash + 1);
  Matches matches;
  // The root guardian is in no table.
  if (scope == ActorScope::all && name == system.root->name())
    matches.exact = internal::pid_of(*system.root);
  system.names.visit(name, [&](const Cell& cell) {
    const std::uint32_t flags = cell.flags.load(std::memory_order_acquire);
    if ((flags & (internal::kRunning | internal::kStopping)) != internal::kRunning) return;
    if (scope == ActorScope::user && (flags & internal::kSystemActor) != 0) return;
    const Pid pid = internal::pid_of(const_cast<Cell&>(cell));
    const internal::PathMatch match = internal::match_parents(cell, parents);
    if (match == internal::PathMatch::whole) {
      matches.exact = pid;
    } else if (match == internal::PathMatch::end) {
      if (matches.other_count < kMaxListed) matches.others[matches.other_count] = pid;
      ++matches.other_count;
    }
  });
  return matches;
}

Error not_found(std::string_view name, const Matches& matches) {
  if (matches.other_count == 0) return errors::actor_not_found(name);
  std::vector<std::string> listed;
  for (const Pid& other : matches.others)
    if (other) listed.emplace_back(exact_name(other.path()));
  if (matches.other_count > 1)
    return errors::ambiguous_name(name, std::move(listed), matches.other_count);
  return errors::actor_not_found(name).with_hint("did you mean " + listed[0] + "?");
}

}  // namespace

Result<Pid> find_actor(const ActorSystem& system, std::string_view name, NameMatch match,
                       ActorScope scope) {
  if (!system.is_running()) return fail(ErrorCode::actor_system_not_started);
  if (name.starts_with(kScheme)) {
    const std::string prefix = internal::System::of(system).address_prefix();
    if (!name.starts_with(prefix)) return unexpected(errors::actor_not_found(name));
    name.remove_prefix(prefix.size() - 1);  // keeps the slash, which requires an exact match
  }
  const Matches matches = look_up(internal::System::of(system), name, scope);
  if (matches.exact) return matches.exact;
  const bool has_parents = name.find('/', 1) != std::string_view::npos;
  const bool may_be_end = has_parents ? match != NameMatch::whole
                                      : match == NameMatch::unambiguous && !name.starts_with('/');
  if (may_be_end && matches.other_count == 1) return matches.others[0];
  // In a cluster, the whole path may be that of an actor on another node.
  if (match == NameMatch::whole && has_parents) return unexpected(errors::actor_not_found(name));
  return unexpected(not_found(name, matches));
}

std::string_view exact_name(std::string_view address) {
  if (!address.starts_with(kScheme)) return address;
  const auto slash = address.find('/', kScheme.size());
  return slash == std::string_view::npos ? address : address.substr(slash + 1);
}

std::string text_form(std::string_view address) {
  const std::string_view name = exact_name(address);
  const auto grain = GrainId::from_path(name);
  return grain ? grain->text() : std::string(name);
}

}  // namespace goakt
