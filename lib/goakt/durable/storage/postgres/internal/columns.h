#pragma once

#include "goakt/durable/storage/engine.h"
#include "goakt/durable/storage/postgres/internal/values.h"

#include <string_view>

// The functions of a store take a batch as one array for each column.
namespace goakt::storage::postgres {

// The last arguments of the functions `save` and `reindex`.
struct IndexColumns {
  void add(const Parameter& id, const Indexed& indexed);
  void add_null();

  Array stamps{Type::text};
  Array digests{Type::bigint};
  Array owners{Type::text};
  Array fields{Type::text};
  Array values{Type::bytea};
};

// The arguments of the function `save`.
struct SaveColumns {
  void add(const Save& save);
  void add_effect(const Parameter& id, std::string_view op, const Parameter& number,
                  std::string_view key, std::string_view body);

  Array ids{Type::text};
  Array tokens{Type::uuid};
  Array ops{Type::text};
  Array keys{Type::text};
  Array numbers{Type::bigint};
  Array bodies{Type::bytea};
  Array creations{Type::bigint};
  IndexColumns index;
};

}  // namespace goakt::storage::postgres
