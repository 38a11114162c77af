#include "goakt/config/internal/key_sections.h"

// The database of durable actors.

namespace goakt::config {

namespace {

constexpr Key kStateKeys[] = {
    {.name = "state.engine",
     .type = KeyType::text,
     .default_value = "sqlite",
     .choices = "sqlite|postgres|memory",
     .doc = "database that keeps the state; memory loses it when the node stops; unless this is "
            "set, a node without durable kinds opens none"},
    {.name = "state.sqlite.path",
     .type = KeyType::text,
     .default_value = "",
     .doc = "database file, the same one for all members of a cluster; empty: state.db in "
            "data.dir, which a cluster refuses"},
    {.name = "state.postgres.url",
     .type = KeyType::text,
     .default_value = "",
     .reload = true,
     .doc = "connection string of libpq, such as postgresql://USER:PASSWORD@HOST/DATABASE; a "
            "changed one applies to new connections",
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
     .doc = "number of connections for the requests of actors"},
    {.name = "state.timeout",
     .type = KeyType::duration,
     .default_value = "5s",
     .doc = "the database counts as unavailable if no request succeeds for this time"},
    {.name = "state.max-size",
     .type = KeyType::size,
     .default_value = "1MiB",
     .min = 1'024,
     .max = 67'108'864,
     .doc = "maximum size of an actor's state together with the durable messages and events of "
            "one message"},
    {.name = "state.key-retention",
     .type = KeyType::duration,
     .default_value = "1h",
     .doc = "a durable actor recognizes a repeated idempotency key for this time, unless its kind "
            "sets its own"},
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
