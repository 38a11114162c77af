#include "goakt/config/checks.h"

#include "goakt/base/formats/host_pattern.h"
#include "goakt/base/formats/ipv6_advice.h"
#include "goakt/base/formats/read_file.h"
#include "goakt/base/formats/safe_text.h"
#include "goakt/base/host_port.h"
#include "goakt/base/log.h"
#include "goakt/base/text.h"
#include "goakt/config/auto_values.h"
#include "goakt/config/credentials.h"
#include "goakt/config/documents.h"
#include "goakt/config/etcd.h"
#include "goakt/config/node_keys.h"
#include "goakt/config/remoting.h"
#include "goakt/config/topology.h"

#include <algorithm>
#include <iterator>
#include <string_view>

namespace goakt::config {

namespace {

// The keys without which a discovery provider cannot work.
constexpr std::pair<std::string_view, KeyRef> kRequiredKeys[] = {
    {"consul", kDiscoveryConsulAddress},
    {"dns", kDiscoveryDnsDomain},
    {"kubernetes", kDiscoveryKubernetesPodLabels},
    {"nats", kNatsServers},
};

// The keys with URLs of servers, and those for their credentials.
constexpr std::pair<KeyRef, std::string_view> kServerKeys[] = {
    {kDiscoveryConsulAddress, "discovery.consul.token"},
    {kDiscoveryKubernetesApiServer, "discovery.kubernetes.account-folder"},
    {kNatsServers, "nats.username and .password"},
    {kEtcdEndpoints, "etcd.username and .password"},
};

// Checks settings against validation rules, and collects a diagnostic for each violation. A rule
// that relates two keys is skipped if the value of either key is already known to be invalid.
class Checks {
 public:
  using Names = std::set<std::string, std::less<>>;

  explicit Checks(const Settings& settings, Names invalid_keys = {})
      : settings_(settings), invalid_keys_(std::move(invalid_keys)) {}

  void report(KeyRef key, const std::string& text) {
    diagnostics_.push_back(settings_.diagnostic(key, text));
  }

  void requires_value(KeyRef one, KeyRef other) {
    if (are_valid(one, other) && !settings_.text(one).empty() && settings_.text(other).empty())
      report(one, "requires " + other.name());
  }

  // Both keys must have a value, or neither.
  void together(KeyRef one, KeyRef other) {
    requires_value(one, other);
    requires_value(other, one);
  }

  void requires_flag(FlagKey flag, FlagKey other) {
    if (are_valid(flag, other) && settings_.get(flag) && !settings_.get(other))
      report(flag, "requires " + other.name() + " = true");
  }

  void different_ports(NumberKey one, NumberKey other) {
    const auto port = settings_.get(one);
    if (are_valid(one, other) && port != 0 && port == settings_.get(other))
      report(one, settings_.text(one) + " is also the value of " + other.name());
  }

  void at_most(NumberKey one, NumberKey other) {
    if (are_valid(one, other) && settings_.get(one) > settings_.get(other)) {
      report(one, settings_.text(one) + " exceeds " + other.name() + ", which is " +
                      settings_.text(other));
    }
  }

  // The duration `one` must be at least `times` as long as `other`.
  void spans(DurationKey one, int times, DurationKey other) {
    if (are_valid(one, other) && settings_.get(one) < times * settings_.get(other))
      report(one, settings_.text(one) + " must be at least " + std::to_string(times) + " times " +
                      other.name() + ", which is " + settings_.text(other));
  }

  void up_to_an_hour(DurationKey key, std::chrono::seconds least) {
    if (invalid_keys_.contains(key.name())) return;
    if (settings_.get(key) < least || settings_.get(key) > std::chrono::hours(1))
      report(key, settings_.text(key) + " is out of range (" + std::to_string(least.count()) +
                      "s to 1h)");
  }

  void readable(KeyRef key, const std::string& path) {
    if (path.empty()) return;
    if (const auto content = read_file(path); !content) report(key, content.error().message());
  }

  std::vector<Diagnostic> take() { return std::move(diagnostics_); }

  bool are_valid(KeyRef one, KeyRef other) const {
    return !invalid_keys_.contains(one.name()) && !invalid_keys_.contains(other.name());
  }

 private:
  const Settings& settings_;
  const Names invalid_keys_;
  std::vector<Diagnostic> diagnostics_;
};

void check_issuers(const Settings& settings, Checks& checks) {
  checks.together(kAdminJwtJwks, kAdminJwtIssuer);
  checks.requires_value(kAdminJwtJwks, kAdminJwtAudience);
  checks.together(kApiJwtJwks, kApiJwtIssuer);
  checks.requires_value(kApiJwtJwks, kApiJwtAudience);
  if (!settings.get(kAdminJwtJwks).empty() && settings.get(kAdminJwtRoles).empty())
    checks.report(kAdminJwtJwks, "requires admin.jwt.roles");
  if (const std::string& audience = settings.get(kAdminJwtAudience);
      !audience.empty() && audience == settings.get(kApiJwtAudience))
    checks.report(kAdminJwtAudience,
                  "must differ from api.jwt.audience, or end users could operate the cluster");
}

void check_memory(const Settings& settings, Checks& checks) {
  if (settings.get(kSystemMemoryRefusePercent) != 0)
    checks.at_most(kSystemMemoryEvictPercent, kSystemMemoryRefusePercent);
}

// A link-local address (fe80::/10) needs the name of an interface, which differs between machines.
// A mapped one (::ffff:0:0/96) would give a node a second spelling of an IPv4 address.
bool can_identify_node(const std::string& ipv6) {
  const IpAddress mapped = *parse_ip_address("0.0.0.0");
  return !is_link_local(ipv6) &&
         !std::equal(mapped.begin(), mapped.end() - 4, parse_ip_address(ipv6)->begin());
}

// Multicast (224.0.0.0/4 and ff00::/8) and the broadcast address accept no TCP connections.
bool is_group_address(const std::string& ip) {
  const auto address = parse_ip_address(ip);
  if (!address) return false;
  if (is_ipv6(ip)) return (*address)[0] == 0xff;
  return ((*address)[12] & 0xf0) == 0xe0 || ip == "255.255.255.255";
}

void check_advertised(const Settings& settings, Checks& checks) {
  const std::string& ip = settings.get(kRemotingAdvertise);
  if (is_unspecified(ip))
    checks.report(kRemotingAdvertise, "must be an address to which other nodes can connect");
  if (!ip.empty() && is_ipv6(ip) != is_ipv6(settings.get(kRemotingBind)))
    checks.report(kRemotingAdvertise, "must have the same version of IP as remoting.bind");
  checks.requires_value(kRemotingAdvertisePorts, kRemotingAdvertise);
  std::size_t valid = 0;
  std::set<std::uint16_t> ports;
  for (const auto key : {kRemotingPort, kClusterDiscoveryPort, kClusterPeersPort}) {
    if (published_port(settings, key)) ++valid;
    ports.insert(advertised_port(settings, key));
  }
  if (valid != settings.get(kRemotingAdvertisePorts).size())
    checks.report(kRemotingAdvertisePorts,
                  "may have the entries remoting, discovery and peers, each with a port from 1 to "
                  "65535");
  else if (valid != 0 && ports.size() != 3)
    checks.report(kRemotingAdvertisePorts, "the node would announce one port for two purposes");
  if (published_port(settings, kRemotingPort) && settings.get(kRemotingPort) == 0)
    checks.report(kRemotingAdvertisePorts, "requires a fixed remoting.port");
}

void check_remoting(const Settings& settings, Checks& checks) {
  if (topology_of(settings).is_cluster && settings.get(kRemotingEnabled) == "false")
    checks.report(kClusterEnabled, "requires remoting.enabled = true");
  for (const auto key : {kRemotingBind, kRemotingAdvertise}) {
    if (const std::string& ip = settings.get(key); is_ipv6(ip) && !can_identify_node(ip))
      checks.report(key, ip + " is a link-local or IPv4-mapped address; use a global or "
                              "unique local IPv6 address, or a plain IPv4 address");
    else if (is_group_address(ip))
      checks.report(key, ip + " is a multicast or broadcast address, to which no node can connect");
  }
}

// Whoever can connect to the ports between nodes controls the node.
void check_access_to_remoting(const Settings& settings, Checks& checks) {
  if (!settings.get(kTlsCert).empty() || settings.get(kRemotingInsecure) ||
      !is_remoting_enabled(settings) || !checks.are_valid(kRemotingBind, kRemotingInsecure))
    return;
  if (const std::string exposed = exposed_address(settings); !exposed.empty()) {
    checks.report(exposed == settings.get(kRemotingAdvertise) ? kRemotingAdvertise : kRemotingBind,
                  exposed +
                      " is reachable from other machines, which requires tls.cert, tls.key and "
                      "tls.ca; use --tls DIR (see goaktd tls), or if only trusted machines can "
                      "connect, set remoting.insecure = true");
    return;
  }
  // An authority of nodes without a certificate is an error of its own.
  const auto credential = credential_setting(settings);
  if (!credential || *credential == KeyRef(kTlsCa) || settings.get(kRemotingTrustLoopback)) return;
  // With a database, remoting.insecure would also move the ports from loopback to the network.
  checks.report(*credential,
                "every local user could bypass these credentials through the ports between nodes, "
                "which have no TLS; use --tls DIR (see goaktd tls), or if all users of this "
                "machine are trusted, set remoting.trust-loopback = true (remoting.insecure = true "
                "also trusts the network)");
}

void check_member(const Settings& settings, Checks& checks) {
  if (!checks.are_valid(kDiscoveryProviders, kClusterEnabled)) return;
  for (const std::string& provider : settings.get(kDiscoveryProviders)) {
    if (provider == "kubernetes" && !settings.get(kDiscoveryKubernetesService).empty()) continue;
    if (provider == "postgres" && !topology_of(settings).has_store_lease)
      checks.report(kDiscoveryProviders,
                    "\"postgres\" requires a store in PostgreSQL: state.postgres.url");
    for (const auto& [name, key] : kRequiredKeys)
      if (provider == name && settings.text(key).empty())
        checks.report(kDiscoveryProviders, "\"" + provider + "\" requires " + key.name());
  }
  for (const std::string& host : settings.get(kDiscoveryStaticHosts)) {
    const auto address = parse_host_port(host);
    if (!address || address->port == 0)
      checks.report(
          kDiscoveryStaticHosts,
          with_ipv6_advice("\"" + host + "\" must be a host with a port, such as 10.0.0.1:3322",
                           host));
  }
}

void check_datacenter(const Settings& settings, Checks& checks) {
  for (const auto key : {kDatacenterName, kDatacenterControlPlane})
    if (settings.text(key).empty() && checks.are_valid(key, kDatacenterEnabled))
      checks.report(kDatacenterEnabled, "requires " + key.name());
  const Topology topology = topology_of(settings);
  // They are part of the key of the record, and of NAME@DATACENTER.
  for (const auto key : {kDatacenterName, kDatacenterRegion, kDatacenterZone}) {
    const std::string& text = settings.text(key);
    if (!std::all_of(text.begin(), text.end(),
                     [](char c) { return is_letter_or_digit(c) || c == '-' || c == '_'; }))
      checks.report(key, "\"" + text + "\" may contain only letters, digits, - and _");
  }
  for (const auto& [label, value] : settings.get(kDatacenterLabels))
    if (label.starts_with("goaktd."))
      checks.report(kDatacenterLabels, "\"" + label + "\" has the reserved prefix goaktd.");
  for (const auto key : {kDatacenterHeartbeat, kDatacenterMaxStaleness, kDatacenterRequestTimeout})
    if (settings.get(key).count() <= 0) checks.report(key, "must be greater than 0");
  if (topology.arbiter == Arbiter::database)
    checks.report(kDatacenterEnabled,
                  "requires another cluster.split-brain.strategy than \"lease\" in PostgreSQL, "
                  "because a standby does not hold that lease");
  if (settings.get(kDatacenterFailoverAfter).count() != 0 && !topology.has_store_lease)
    checks.report(kDatacenterFailoverAfter, "requires state.postgres.url");
  const std::string& plane = settings.get(kDatacenterControlPlane);
  if (plane.empty()) return;
  if (plane != "etcd") checks.requires_value(kDatacenterControlPlane, kNatsServers);
  checks.spans(kDatacenterTtl, 3, kDatacenterHeartbeat);
}

// A bare HOST:PORT means plain text, which nobody has then chosen for the credentials.
void require_schemes(const Settings& settings, KeyRef key, const std::vector<std::string>& servers,
                     std::string_view secure, std::string_view plain, Checks& checks) {
  if (!topology_of(settings).is_cluster || settings.get(kRemotingInsecure)) return;
  for (const std::string& server : servers) {
    if (server.find_first_of("/@") != std::string::npos) continue;
    if (const auto address = parse_host_port(server); address && !is_loopback(address->host))
      return checks.report(key,
                           "an address of another machine needs a scheme if the node has "
                           "credentials or certificates for it: " +
                               std::string(secure) + " for TLS, or " + std::string(plain) +
                               " to send everything in plain text");
  }
}

void check_etcd_schemes(const Settings& settings, KeyRef key, const EtcdConnection& etcd,
                        Checks& checks) {
  if (!etcd.password.empty() || !etcd.ca_file.empty() || !etcd.cert_file.empty())
    require_schemes(settings, key, etcd.endpoints, "https://", "http://", checks);
}

void check_server_schemes(const Settings& settings, Checks& checks) {
  const auto is_set = [&](KeyRef key) { return !settings.text(key).empty(); };
  check_etcd_schemes(settings, kEtcdEndpoints, etcd_connection(settings), checks);
  if (is_set(kDiscoveryConsulToken) || is_set(kDiscoveryConsulTlsCa) ||
      is_set(kDiscoveryConsulTlsCert)) {
    require_schemes(settings, kDiscoveryConsulAddress, settings.get(kDiscoveryConsulAddress),
                    "https://", "http://", checks);
  }
  // The client of NATS insists on TLS as soon as it has a file for that.
  if ((is_set(kNatsPassword) || is_set(kNatsToken)) && !is_set(kNatsTlsCa) && !is_set(kNatsTlsCert))
    require_schemes(settings, kNatsServers, settings.get(kNatsServers), "tls://", "nats://",
                    checks);
}

void check_etcd_tables(const Settings& settings, bool check_files, Checks& checks) {
  for (const auto key : {kDiscoveryEtcdConnection, kDatacenterEtcdConnection}) {
    if (settings.text(key).empty()) continue;
    const auto table = parse_etcd_connection(settings.text(key));
    if (!table) {
      checks.report(key, table.error().message());
      continue;
    }
    check_etcd_schemes(settings, key, *table, checks);
    if (check_files)
      for (const std::string& path : {table->ca_file, table->cert_file, table->key_file})
        checks.readable(key, path);
  }
}

void check_named_files(const Settings& settings, Checks& checks) {
  std::set<std::string> in_tls_directory;
  for (const Key& key : keys()) {
    if (key.form != Form::file) continue;
    if (settings.is_default(key))
      in_tls_directory.insert(settings.text(key));
    else
      checks.readable(key, settings.text(key));
  }
  for (const std::string& path : in_tls_directory) checks.readable(kTlsDir, path);
}

// The node would take such an item for one name, which matches nothing.
void check_commas(const Settings& settings, Checks& checks) {
  for (const auto key : {kClusterRoles, kAdminNames, kApiAllowedOrigins, kEtcdEndpoints,
                         kNatsServers, kDiscoveryConsulAddress, kDiscoveryKubernetesApiServer})
    for (const std::string& item : settings.get(key))
      if (item.find(',') != std::string::npos)
        checks.report(key, "must not have a comma in an item");
  for (const auto& [name, value] : settings.get(kDiscoveryKubernetesPodLabels))
    if ((name + value).find(',') != std::string::npos)
      checks.report(kDiscoveryKubernetesPodLabels, "must not have a comma in an item");
}

void check_cluster(const Settings& settings, Checks& checks) {
  checks.requires_flag(kDatacenterEnabled, kClusterEnabled);
  checks.different_ports(kClusterDiscoveryPort, kClusterPeersPort);
  checks.different_ports(kRemotingPort, kClusterPeersPort);
  checks.different_ports(kRemotingPort, kClusterDiscoveryPort);
  checks.at_most(kClusterWriteQuorum, kClusterReplicaCount);
  checks.at_most(kClusterReadQuorum, kClusterReplicaCount);
  checks.up_to_an_hour(kClusterSplitBrainTimeout, std::chrono::seconds(1));
  // With its default settings, etcd grants no shorter lease.
  checks.up_to_an_hour(kClusterEtcdTtl, std::chrono::seconds(2));
  // Unlike a password, a URL is shown to everybody who may read the settings or the log.
  for (const auto& [key, credentials] : kServerKeys)
    if (settings.text(key).find('@') != std::string::npos)
      checks.report(key, "must not contain credentials; use " + std::string(credentials));
  const Topology topology = topology_of(settings);
  if (topology.is_cluster) check_member(settings, checks);
  if (topology.is_datacenter) check_datacenter(settings, checks);
}

}  // namespace

std::vector<Diagnostic> find_errors(const Settings& settings, bool check_files,
                                    const std::set<std::string, std::less<>>& invalid_keys) {
  Checks checks(settings, invalid_keys);
  for (const auto& [name, level] : settings.get(kLogLevels)) {
    if (!parse_log_level(level))
      checks.report(kLogLevels, "\"" + level + "\" of " + name +
                                    " must be one of debug|info|warn|error|fatal|panic");
  }
  for (const Key& key : settings.keys())
    if (settings.text(key) == kHiddenSecret ||
        settings.text(key).find(kMasked) != std::string::npos)
      checks.report(key, "has the placeholder that config show prints; enter the real value");
  checks.together(kAdminTlsCert, kAdminTlsKey);
  checks.requires_value(kAdminTlsClientCa, kAdminTlsCert);
  check_issuers(settings, checks);
  checks.together(kTlsCert, kTlsKey);
  checks.together(kTlsCert, kTlsCa);
  checks.requires_value(kTlsClientCa, kTlsCert);
  // Otherwise, a client could join the cluster by omitting its certificate.
  if (checks.are_valid(kTlsClientCa, kTlsClientAuth) && !settings.get(kTlsClientCa).empty() &&
      !settings.get(kTlsClientAuth))
    checks.report(kTlsClientCa, "requires tls.client-auth = true");
  checks.together(kDiscoveryConsulTlsCert, kDiscoveryConsulTlsKey);
  checks.together(kEtcdTlsCert, kEtcdTlsKey);
  checks.together(kNatsTlsCert, kNatsTlsKey);
  if (settings.get(kStateEngine) == "postgres")
    checks.requires_value(kStateEngine, kStatePostgresUrl);
  // PostgreSQL would truncate a longer name, so two systems could get the same schema.
  if (const std::string& schema = settings.get(kStatePostgresSchema);
      schema.size() > 63 || schema.starts_with("pg_"))
    checks.report(kStatePostgresSchema, "must have at most 63 characters, and not start with pg_");
  if (settings.origin(kStatePostgresUrl) > Origin::file &&
      settings.get(kStatePostgresUrl).empty() && settings.is_default(kStateEngine))
    checks.report(kStatePostgresUrl,
                  "is empty; to use SQLite, remove it or set state.engine to sqlite");
  check_commas(settings, checks);
  check_memory(settings, checks);
  check_remoting(settings, checks);
  check_access_to_remoting(settings, checks);
  check_advertised(settings, checks);
  check_cluster(settings, checks);
  check_server_schemes(settings, checks);
  check_etcd_tables(settings, check_files, checks);
  if (check_files) check_named_files(settings, checks);
  return checks.take();
}

std::vector<Diagnostic> find_warnings(const Settings& settings) {
  Checks checks(settings);
  const Topology topology = topology_of(settings);
  for (const Key& key : keys()) {
    if (!key.cluster_only || has_default_value(settings, key)) continue;
    if (!topology.is_cluster)
      checks.report(key, "has no effect unless cluster.enabled is true");
    else if (key.name.starts_with("cluster.split-brain.") && topology.registry != Registry::map)
      checks.report(key, "has no effect unless cluster.store is \"map\"");
    else if (KeyRef(key) == kClusterEtcdTtl && topology.registry != Registry::etcd &&
             std::ranges::count(settings.get(kDiscoveryProviders), std::string_view("etcd")) == 0)
      checks.report(key, "has no effect unless cluster.store is \"etcd\"");
  }
  if (is_remoting_enabled(settings) && !settings.get(kTlsCert).empty() &&
      !settings.get(kTlsClientAuth) && !exposed_address(settings).empty())
    checks.report(kTlsClientAuth, "without client certificates, every machine that reaches " +
                                      exposed_address(settings) +
                                      " can spawn, ask and stop actors");
  if (topology.registry == Registry::map && settings.get(kClusterReplicaCount) == 1)
    checks.report(kClusterReplicaCount,
                  "with a single copy, the records of a lost member are lost");
  if (!has_default_value(settings, kStatePostgresSchema) &&
      settings.get(kStateEngine) != "postgres")
    checks.report(kStatePostgresSchema, "has no effect unless state.engine is \"postgres\"");
  if (!settings.get(kStatePostgresUrl).empty() && settings.get(kStateEngine) != "postgres")
    checks.report(kStatePostgresUrl, "has no effect unless state.engine is \"postgres\"");
  if (!settings.get(kStateSqlitePath).empty() && settings.get(kStateEngine) == "none")
    checks.report(kStateSqlitePath, "has no effect if state.engine is \"none\"");
  if (settings.get(kAdminListen).empty() && settings.get(kAdminSocket).empty())
    checks.report(kAdminListen,
                  "admin.listen and admin.socket are empty: goaktctl cannot reach this node");
  return checks.take();
}

}  // namespace goakt::config
