#pragma once

#include "goakt/base/export.h"
#include "goakt/base/result.h"
#include "goakt/config/settings.h"

#include <string>
#include <string_view>
#include <vector>

// The section etcd.* says how all parts of a node reach etcd. A part that needs another server has
// a table with the same keys, which replaces the whole section: no credential is ever inherited, so
// none reaches a server for which it was not meant.
namespace goakt::config {

// The settings for connecting to one etcd cluster: its endpoints, credentials and TLS files. Plain
// value.
struct EtcdConnection {
  std::vector<std::string> endpoints = {};
  std::string username = {};
  std::string password = {};
  // The paths in tls.ca, tls.cert and tls.key.
  std::string ca_file = {};
  std::string cert_file = {};
  std::string key_file = {};

  bool operator==(const EtcdConnection&) const = default;
};

// Returns the section etcd.*.
GOAKT_INTERNAL_API EtcdConnection etcd_connection(const Settings& settings);
// Returns the table with that key if it is set, and otherwise the section.
GOAKT_INTERNAL_API EtcdConnection etcd_connection(const Settings& settings,
                                                  TypedKey<KeyType::table> table);
// Reads the value of such a table. Error: invalid_argument, whose text has none of the values.
[[nodiscard]] Result<EtcdConnection> parse_etcd_connection(std::string_view json);

// Returns true if a node that runs with `current` cannot apply the section etcd.* of `fresh`. The
// store keeps its server until a restart, and the new credentials may be those of another one.
bool does_etcd_need_restart(const Settings& current, const Settings& fresh);

}  // namespace goakt::config
