#include "goakt/actor/internal/cell.h"

#include "goakt/actor/internal/extension.h"
#include "goakt/actor/internal/system.h"

#include <utility>

namespace goakt::internal {

CellExtension& extension_of(Cell& cell) {
  CellExtension* extension = cell.extension.load(std::memory_order_acquire);
  if (extension == nullptr) {
    extension = new CellExtension;
    cell.extension.store(extension, std::memory_order_release);
  }
  return *extension;
}

const Supervisor& supervisor_of(const Cell& cell) {
  static const Supervisor kDefault;
  if (const auto* extension = extension_or_null(cell);
      extension != nullptr && extension->supervisor)
    return *extension->supervisor;
  if (const auto& system_default = cell.system->options.default_supervisor) return *system_default;
  return kDefault;
}

void delete_object(Cell& cell) {
  delete std::exchange(cell.actor, nullptr);
  if (const ActorFactory* factory = std::exchange(cell.factory, nullptr)) factory->release();
}

std::string path_of(const Cell& cell) {
  std::string path = cell.system->address_prefix();
  const Cell* parent = cell.parent;
  if (parent != nullptr && !parent->has(kSystemActor) && !cell.has(kSystemActor))
    path.append(parent->name()).append("/");
  return path.append(cell.name());
}

Duration init_timeout_of(const Cell& cell) {
  const CellExtension* x = extension_or_null(cell);
  return x != nullptr && x->init_timeout ? *x->init_timeout
                                         : cell.system->options.actor_init_timeout;
}

}  // namespace goakt::internal
