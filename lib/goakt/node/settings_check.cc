#include "goakt/node/settings_check.h"

#include "goakt/backend/http/address.h"
#include "goakt/config/remoting.h"
#include "goakt/node/internal/clustering.h"
#include "goakt/node/internal/peer_tls.h"
#include "goakt/observe/trace_exporter.h"

#include <cstdint>
#include <limits>
#include <string>
#include <string_view>
#include <unistd.h>

namespace goakt::node {

namespace {

// The node may listen on another address and port than the configured ones: 0.0.0.0 and 0 stand for
// any.
constexpr std::string_view kLongestAddress = "255.255.255.255";

const char* key_of(net::TlsProblem::Source source) {
  if (source == net::TlsProblem::Source::key) return "tls.key";
  if (source == net::TlsProblem::Source::authorities) return "tls.ca";
  if (source == net::TlsProblem::Source::guest_authorities) return "tls.client-ca";
  return "tls.cert";
}

// The key that should be changed if the description of the node is too long.
const char* longest_key(const config::Settings& settings) {
  return settings.list("cluster.roles").empty() ? "system.name" : "cluster.roles";
}

}  // namespace

std::vector<config::Diagnostic> check_settings(const config::Settings& settings) {
  std::vector<config::Diagnostic> findings;
  if (const std::string& url = settings.text("tracing.endpoint"); !url.empty())
    if (const auto collector = observe::Collector::parse(url); !collector)
      findings.push_back(settings.diagnostic("tracing.endpoint", collector.error().message()));
  if (const std::string& file = settings.text("tracing.ca");
      !file.empty() && ::access(file.c_str(), R_OK) != 0)
    findings.push_back(settings.diagnostic("tracing.ca", "cannot read " + file));
  if (!config::is_remoting_enabled(settings)) return findings;
  if (!settings.text("tls.cert").empty()) {
    for (const net::TlsProblem& problem : net::TlsContext::server_problems(tls_options(settings))) {
      const char* const key = key_of(problem.source);
      // Missing and unreadable files are reported by config::Settings.
      if (::access(settings.text(key).c_str(), R_OK) == 0)
        findings.push_back(settings.diagnostic(key, problem.file + ": " + problem.reason));
    }
  }
  if (settings.flag("cluster.enabled")) {
    const Status carried = cluster::check_node(describe_node(
        settings, std::string(kLongestAddress), std::numeric_limits<std::uint16_t>::max()));
    if (!carried)
      findings.push_back(settings.diagnostic(longest_key(settings), carried.error().message()));
    // A client reads an endpoint only when those before it have failed.
    for (const char* key :
         {"cluster.etcd.endpoints", "discovery.etcd.endpoints", "datacenter.etcd.endpoints"})
      for (const std::string& endpoint : settings.list(key))
        if (const auto address = http::Address::parse(endpoint, "http"); !address)
          findings.push_back(settings.diagnostic(key, address.error().message()));
  }
  return findings;
}

std::vector<config::Diagnostic> find_warnings(const config::Settings& settings) {
  std::vector<config::Diagnostic> warnings;
  if (!config::is_remoting_enabled(settings) || settings.text("tls.cert").empty()) return warnings;
  net::TlsOptions options = tls_options(settings);
  for (const net::TlsProblem& problem : net::TlsContext::server_warnings(options))
    warnings.push_back(
        settings.diagnostic(key_of(problem.source), problem.file + ": " + problem.reason));
  options.guest_authorities.clear();
  if (const auto reason = net::TlsContext::trust_problem(options))
    warnings.push_back(settings.diagnostic(
        "tls.cert", options.certificate + ": the certificate is not signed by an authority in " +
                        options.authorities + " (" + *reason + "); other nodes reject it"));
  return warnings;
}

}  // namespace goakt::node
