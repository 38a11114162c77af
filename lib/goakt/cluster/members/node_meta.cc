#include "goakt/cluster/members/node_meta.h"

#include "goakt/base/formats/json.h"
#include "goakt/base/formats/json_string.h"
#include "goakt/base/host_port.h"
#include "goakt/base/names.h"

#include <algorithm>
#include <utility>

namespace goakt::cluster {

namespace {

std::string quoted(const std::string& text) {
  std::string json;
  append_json_string(json, text, JsonEscapes::html);
  return json;
}

std::string text_of(const Json& json, const char* key) {
  const Json* const found = json.find(key);
  return found != nullptr && found->is_string() ? found->text() : std::string();
}

std::uint16_t port_of(const Json& json, const char* key) {
  const std::uint64_t value = json.count(key).value_or(0);
  return value <= 65'535 ? static_cast<std::uint16_t>(value) : std::uint16_t{0};
}

}  // namespace

std::string NodeMeta::to_json() const {
  std::string list;
  for (const auto& role : roles) list += (list.empty() ? "" : ",") + quoted(role);
  std::string json = "{\"Name\":" + quoted(system) + ",\"Host\":" + quoted(host) +
                     ",\"DiscoveryPort\":" + std::to_string(discovery_port) +
                     ",\"PeersPort\":" + std::to_string(peers_port) +
                     ",\"RemotingPort\":" + std::to_string(remoting_port) + ",\"Roles\":[" + list +
                     "]";
  if (goaktd) {
    json += ",\"Goaktd\":{\"v\":" + std::to_string(goaktd->protocol) +
            ",\"admin\":" + std::to_string(goaktd->admin_port);
    if (!goaktd->store.empty()) json += ",\"store\":" + quoted(goaktd->store);
    if (goaktd->has_replicator) json += ",\"data\":1";
    if (goaktd->is_forwarded) json += ",\"nat\":1";
    if (!goaktd->datacenter.empty()) json += ",\"dc\":" + quoted(goaktd->datacenter);
    if (!name.empty()) json += ",\"node\":" + quoted(name);
    if (!zone.empty()) json += ",\"zone\":" + quoted(zone);
    json += "}";
  }
  return json + "}";
}

std::optional<NodeMeta> NodeMeta::parse(std::string_view text) {
  const Json json = Json::parse(text).value_or(Json());
  if (!json.is_object()) return std::nullopt;
  NodeMeta meta;
  meta.system = text_of(json, "Name");
  meta.host = text_of(json, "Host");
  meta.discovery_port = port_of(json, "DiscoveryPort");
  meta.peers_port = port_of(json, "PeersPort");
  meta.remoting_port = port_of(json, "RemotingPort");
  for (const Json& role : json.items("Roles"))
    if (role.is_string()) meta.roles.push_back(role.text());
  if (const Json* mark = json.find("Goaktd"); mark != nullptr && mark->is_object()) {
    meta.goaktd =
        Mark{port_of(*mark, "v"),         port_of(*mark, "admin"),    text_of(*mark, "store"),
             port_of(*mark, "data") != 0, port_of(*mark, "nat") != 0, text_of(*mark, "dc")};
    if (std::string name = text_of(*mark, "node"); names::is_node_name(name))
      meta.name = std::move(name);
    if (std::string zone = text_of(*mark, "zone"); names::is_node_name(zone))
      meta.zone = std::move(zone);
  }
  return meta;
}

NodeMeta NodeMeta::with_store(std::string store) const {
  NodeMeta copy = *this;
  if (copy.goaktd) copy.goaktd->store = std::move(store);
  return copy;
}

std::string NodeMeta::peers_address() const {
  return join_host_port(host, peers_port);
}

NodeAddress NodeMeta::remoting_address() const {
  return NodeAddress(join_host_port(host, remoting_port));
}

bool has_role(const std::vector<std::string>& roles, std::string_view role) {
  return role.empty() || std::find(roles.begin(), roles.end(), role) != roles.end();
}

}  // namespace goakt::cluster
