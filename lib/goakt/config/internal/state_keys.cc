#include "goakt/config/internal/key_sections.h"

// The database of durable actors.

namespace goakt::config {

namespace {

constexpr Key kStateKeys[] = {
    {.name = "state.engine",
     .type = KeyType::text,
     .default_value = "sqlite",
     .choices = "sqlite|postgres|memory",
     .doc = "database of the durable grains; memory loses all state when the node stops; if this "
            "is not set, a node without durable kinds opens no database"},
    {.name = "state.sqlite.path",
     .type = KeyType::text,
     .default_value = "",
     .doc = "SQLite file, which all members of a cluster must share; empty: state.db in data.dir "
            "(not allowed in a cluster)"},
    {.name = "state.postgres.url",
     .type = KeyType::text,
     .default_value = "",
     .reload = true,
     .doc = "connection string of libpq, such as postgresql://USER:PASSWORD@HOST/DATABASE; after a "
            "reload, it applies to new connections",
     .secret = true},
    {.name = "state.postgres.schema",
     .type = KeyType::text,
     .default_value = "goakt",
     .doc = "schema that contains the tables; actor systems that share a database need one each",
     .form = Form::system_name},
    {.name = "state.connections",
     .type = KeyType::number,
     .default_value = "4",
     .min = 1,
     .max = 64,
     .doc = "number of database connections for loading and saving grains"},
    {.name = "state.timeout",
     .type = KeyType::duration,
     .default_value = "5s",
     .doc = "the database counts as unavailable if no request succeeds for this time"},
    {.name = "state.max-size",
     .type = KeyType::size,
     .default_value = "1MiB",
     .min = 1'024,
     .max = 67'108'864,
     .doc = "maximum size of a grain's state plus the durable messages and events that one handler "
            "call produces"},
    {.name = "state.key-retention",
     .type = KeyType::duration,
     .default_value = "1h",
     .doc = "how long a durable grain remembers an idempotency key, and so recognizes a retry; a "
            "kind can override it"},
    {.name = "state.user-budget",
     .type = KeyType::size,
     .default_value = "16MiB",
     .min = 0,
     .max = 1'099'511'627'776,
     .doc = "bytes per hour that the calls of one end user may add to the database through the "
            "grains of this node; 0: unlimited"},
    {.name = "state.event-retention",
     .type = KeyType::duration,
     .default_value = "unlimited",
     .choices = "unlimited",
     .doc = "recorded events are removed after this time"},
};

}  // namespace

std::span<const Key> state_keys() {
  return kStateKeys;
}

}  // namespace goakt::config
