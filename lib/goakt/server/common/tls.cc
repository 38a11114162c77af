#include "goakt/server/common/tls.h"

#include "goakt/config/node_keys.h"
#include "goakt/config/settings.h"
#include "goakt/net/tls.h"

namespace goakt::server {

namespace {

net::TlsOptions tls_options(const config::Settings& settings) {
  net::TlsOptions options;
  options.certificate = settings.get(config::kAdminTlsCert);
  options.key = settings.get(config::kAdminTlsKey);
  options.authorities = settings.get(config::kAdminTlsClientCa);
  options.require_client_certificate = false;
  return options;
}

config::TextKey key_of(net::TlsProblem::Source source) {
  if (source == net::TlsProblem::Source::key) return config::kAdminTlsKey;
  if (source == net::TlsProblem::Source::authorities) return config::kAdminTlsClientCa;
  return config::kAdminTlsCert;
}

std::vector<std::pair<config::TextKey, std::string>> by_key(
    const std::vector<net::TlsProblem>& problems) {
  std::vector<std::pair<config::TextKey, std::string>> texts;
  for (const net::TlsProblem& problem : problems)
    texts.emplace_back(key_of(problem.source),
                       (problem.file.empty() ? "" : problem.file + ": ") + problem.reason);
  return texts;
}

}  // namespace

std::vector<std::pair<config::TextKey, std::string>> tls_problems(
    const config::Settings& settings) {
  return by_key(net::TlsContext::server_problems(tls_options(settings)));
}

std::vector<std::pair<config::TextKey, std::string>> tls_warnings(
    const config::Settings& settings) {
  if (settings.get(config::kAdminTlsCert).empty()) return {};
  return by_key(net::TlsContext::server_warnings(tls_options(settings)));
}

Result<std::shared_ptr<net::TlsContext>> open_tls(const config::Settings& settings) {
  // Checked first, because these errors name the setting.
  if (const auto problems = tls_problems(settings); !problems.empty())
    return fail(ErrorCode::invalid_tls_configuration,
                problems.front().first.name() + ": " + problems.front().second);
  return net::TlsContext::server(tls_options(settings));
}

}  // namespace goakt::server
