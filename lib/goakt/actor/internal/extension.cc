#include "goakt/actor/internal/extension.h"

#include "goakt/actor/grain.h"
#include "goakt/actor/internal/system.h"

#include <algorithm>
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
  if (cell.has(kGrain)) return *grain_options_of(cell).actor.supervisor;
  if (const auto& system_default = cell.system->options.default_supervisor) return *system_default;
  return kDefault;
}

void delete_object(Cell& cell) {
  delete std::exchange(cell.actor, nullptr);
  if (const ActorFactory* factory = std::exchange(cell.factory, nullptr)) factory->release();
}

void append_path(const Cell& cell, std::string& out) {
  out += cell.system->address_prefix();
  if (is_top_level(cell)) return static_cast<void>(out += cell.name());
  // A tree may be too deep for recursion, so the path is written backwards and then turned.
  const auto turn_from = [&out](std::size_t begin) {
    std::reverse(out.data() + begin, out.data() + out.size());
  };
  const std::size_t begin = out.size();
  for (const Cell* level = &cell; level != nullptr; level = level->parent) {
    const std::size_t name = out.size();
    out += level->name();
    turn_from(name);
    if (is_top_level(*level)) break;
    out += '/';
  }
  turn_from(begin);
}

std::string path_of(const Cell& cell) {
  // One allocation is enough for most actors.
  constexpr std::size_t kUsualPath = 64;
  std::string path;
  path.reserve(cell.system->address_prefix().size() + kUsualPath);
  append_path(cell, path);
  return path;
}

Duration init_timeout_of(const Cell& cell) {
  const CellExtension* x = extension_or_null(cell);
  return x != nullptr && x->init_timeout ? *x->init_timeout
                                         : cell.system->options.actor_init_timeout;
}

void delete_remains(Cell& cell) {
  if (cell.has(kRemote)) delete cell.actor;
  delete cell.extension.exchange(nullptr, std::memory_order_acq_rel);
}

const GrainOptions& grain_options_of(const Cell& cell) {
  return *cell.kind->grain_options;
}

GrainId grain_id_of(const Cell& cell) {
  return GrainId::from_escaped(std::string(cell.kind->name).append("/").append(cell.name()));
}

std::optional<GrainId> grain_of(const Pid& actor) {
  const Cell* const cell = PidAccess::cell(actor);
  if (cell == nullptr || !cell->has(kGrain)) return std::nullopt;
  std::optional<GrainId> id;
  cell->system->cells.unless_reused(*cell, PidAccess::generation(actor), [&] {
    if (cell->has(kGrain)) id = grain_id_of(*cell);
  });
  return id;
}

}  // namespace goakt::internal
