#include "goakt/actor/ports/tree_inventory.h"

#include "goakt/actor/internal/cell/cell.h"
#include "goakt/actor/internal/system.h"

#include <cstddef>
#include <utility>

namespace goakt {

bool internal::moves_with_parent(const Cell& child) {
  return !child.has(kSystemActor | kInternal);
}

std::vector<TreeMember> inventory_of(const Pid& actor) {
  std::vector<TreeMember> members;
  std::vector<Pid> handles;
  // Not from the cell of a descendant, which a spawn may be writing by now.
  internal::System& system = *internal::PidAccess::cell(actor)->system;
  const auto add = [&](const Pid& pid, const std::string& prefix) {
    const internal::Cell& cell = *internal::PidAccess::cell(pid);
    system.cells.unless_reused(cell, internal::PidAccess::generation(pid), [&] {
      if (!cell.is(internal::PidAccess::generation(pid))) return;
      members.push_back({prefix + std::string(cell.name()), cell.kind->name,
                         cell.has(internal::kFromOutside), cell.kind->may_save_snapshot});
      handles.push_back(pid);
    });
  };
  add(actor, {});
  for (std::size_t next = 0; next < handles.size(); ++next) {
    const std::string prefix = members[next].path + "/";
    for (const Pid& child : handles[next].children())
      if (internal::moves_with_parent(*internal::PidAccess::cell(child))) add(child, prefix);
  }
  return members;
}

}  // namespace goakt
