#include "goakt/config/etcd.h"

#include "goakt/base/formats/json.h"
#include "goakt/config/node_keys.h"
#include "goakt/config/topology.h"

#include <algorithm>
#include <iterator>
#include <utility>

namespace goakt::config {

namespace {

// The keys of the section, except for the endpoints.
constexpr std::pair<TextKey, std::string EtcdConnection::*> kEtcdTexts[] = {
    {kEtcdUsername, &EtcdConnection::username}, {kEtcdPassword, &EtcdConnection::password},
    {kEtcdTlsCa, &EtcdConnection::ca_file},     {kEtcdTlsCert, &EtcdConnection::cert_file},
    {kEtcdTlsKey, &EtcdConnection::key_file},
};

Status read_etcd_table(const Json& table, const std::string& prefix, EtcdConnection& connection) {
  for (const auto& [word, value] : table.members()) {
    const std::string name = prefix + word;
    const auto text = std::ranges::find_if(
        kEtcdTexts, [&name](const auto& known) { return known.first.name() == "etcd." + name; });
    if (name == "tls" && value.is_object()) {
      GOAKT_CHECK(read_etcd_table(value, "tls.", connection));
    } else if (name == "endpoints") {
      if (!value.is_array() || !std::ranges::all_of(value.items(), &Json::is_string))
        return fail(ErrorCode::invalid_argument, "endpoints must be a list of strings");
      for (const Json& endpoint : value.items()) connection.endpoints.push_back(endpoint.text());
    } else if (text == std::end(kEtcdTexts)) {
      return fail(ErrorCode::invalid_argument,
                  "has no key " + name + "; its keys are those of the section [etcd]");
    } else if (!value.is_string()) {
      return fail(ErrorCode::invalid_argument, name + " must be a string");
    } else {
      connection.*(text->second) = value.text();
    }
  }
  return {};
}

}  // namespace

Result<EtcdConnection> parse_etcd_connection(std::string_view json) {
  // The error of the parser could quote the password.
  const Json table = Json::parse(json).value_or(Json());
  if (!table.is_object())
    return fail(ErrorCode::invalid_argument, "must be a table, or a JSON object outside of files");
  EtcdConnection connection;
  GOAKT_CHECK(read_etcd_table(table, "", connection));
  if (connection.endpoints.empty()) return fail(ErrorCode::invalid_argument, "requires endpoints");
  for (const std::string& endpoint : connection.endpoints)
    if (endpoint.find('@') != std::string::npos)
      return fail(ErrorCode::invalid_argument,
                  "endpoints must not contain credentials; use username and password");
  if (connection.cert_file.empty() != connection.key_file.empty())
    return fail(ErrorCode::invalid_argument, "requires both tls.cert and tls.key, or neither");
  return connection;
}

EtcdConnection etcd_connection(const Settings& settings) {
  EtcdConnection connection{.endpoints = settings.get(kEtcdEndpoints)};
  for (const auto& [key, member] : kEtcdTexts) connection.*member = settings.get(key);
  return connection;
}

EtcdConnection etcd_connection(const Settings& settings, TypedKey<KeyType::table> table) {
  const std::string& json = settings.text(table);
  if (json.empty()) return etcd_connection(settings);
  return parse_etcd_connection(json).value_or(EtcdConnection());
}

bool does_etcd_need_restart(const Settings& current, const Settings& fresh) {
  const auto server_of = [](const Settings& settings) {
    EtcdConnection connection = etcd_connection(settings);
    connection.username.clear();
    connection.password.clear();
    return connection;
  };
  return topology_of(current).uses_etcd() && server_of(current) != server_of(fresh);
}

}  // namespace goakt::config
