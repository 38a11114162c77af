#pragma once

#include "goakt/durable/storage/postgres/internal/targets.h"

#include <string_view>

// By default, libpq accepts any certificate, and falls back to plain text. A node verifies a server
// on another machine instead, unless the user has named an sslmode.
namespace goakt::storage::postgres {

inline constexpr std::string_view kVerificationRemedies =
    "a server on another machine must have a valid certificate for its name: give its root "
    "certificate with sslrootcert=FILE, or name an sslmode, such as sslmode=disable on a private "
    "network";

// Adds the options that verify the server to `target`, and returns true, if that is necessary.
// `effective` has its options after libpq has merged the service file, the environment and its own
// defaults into them, and is empty if libpq refuses them. May read the service file.
bool verify_by_default(Target& target, const Target& effective);

}  // namespace goakt::storage::postgres
