#include "goakt/server/daemon/tls_commands.h"

#include "goakt/base/formats/plain_text.h"
#include "goakt/base/formats/read_file.h"
#include "goakt/base/formats/timestamp.h"
#include "goakt/base/host_port.h"
#include "goakt/base/text.h"
#include "goakt/config/tls_directory.h"
#include "goakt/net/endpoint.h"
#include "goakt/server/daemon/certificates.h"
#include "goakt/server/daemon/error_report.h"
#include "goakt/server/daemon/exit_codes.h"

#include <algorithm>
#include <arpa/inet.h>
#include <ranges>

namespace goakt::daemon {

namespace {

namespace fs = std::filesystem;
namespace tls_directory = config::tls_directory;

constexpr int kAuthorityDays = 3'650;
constexpr int kCertificateDays = 365;
// X.509 limits the common name, which also contains the role, to 64 characters.
constexpr std::size_t kMaxHolderLength = 48;

CertificateFiles authority_files(const fs::path& certificate) {
  return {certificate, fs::path(certificate).replace_extension("key")};
}

WallTime after_days(int days) {
  return SystemClock::instance().wall() + std::chrono::days(days);
}

bool is_word_with(std::string_view punctuation, std::string_view text) {
  return !text.empty() && std::ranges::all_of(text, [&](char c) {
    return is_letter_or_digit(c) || punctuation.find(c) != punctuation.npos;
  });
}

// The rules of RFC 1123, but with underscores, which the names of containers have, and a wildcard.
bool is_certifiable_name(const std::string& host) {
  constexpr std::size_t kMaxName = 253;
  constexpr std::size_t kMaxLabel = 63;
  const auto is_label = [](const std::string& label) {
    return is_word_with("-_", label) && label.size() <= kMaxLabel && label.front() != '-' &&
           label.back() != '-';
  };
  std::vector<std::string> labels;
  for (const auto label :
       std::views::split(std::string_view(host).substr(host.starts_with("*.") ? 2 : 0), '.'))
    labels.emplace_back(label.begin(), label.end());
  // Clients take a text that ends in a number for an address, and never compare it with a name.
  in_addr ignored{};
  return !labels.empty() && host.size() <= kMaxName && std::ranges::all_of(labels, is_label) &&
         !std::ranges::all_of(labels.back(), is_digit) &&
         ::inet_aton(labels.back().c_str(), &ignored) == 0;
}

Result<std::vector<std::string>> certifiable_hosts(const std::vector<std::string>& lists) {
  std::vector<std::string> hosts;
  for (const std::string& list : lists) {
    if (list.empty() || has_empty_item(list))
      return fail(ErrorCode::invalid_argument, "--host has an empty item");
    for (const std::string& host : split_list(list)) {
      // A certificate has no place for the zone of an IPv6 address.
      const bool is_address = net::Endpoint::parse(host, 0) && host.find('%') == host.npos;
      if (!is_address && !is_certifiable_name(host))
        return unexpected(
            Error(ErrorCode::invalid_argument,
                  "--host: \"" + host + "\" is neither a host name nor an IP address")
                .with_hint("list the hosts without a scheme, a port, brackets or a zone, as in "
                           "--host n1.example,*.nodes.example,10.0.0.1,2001:db8::1"));
      if (is_unspecified(host))
        return unexpected(
            Error(ErrorCode::invalid_argument, "--host: " + host + " is not the address of a host")
                .with_hint("list the addresses to which clients connect, not the one on which the "
                           "node listens"));
      if (host.starts_with("*.") && host.find('.', 2) == host.npos)
        return unexpected(
            Error(ErrorCode::invalid_argument, "--host: clients reject the wildcard \"" + host +
                                                   "\", which covers a top-level domain")
                .with_hint("put at least two labels after the asterisk, as in *.nodes.example"));
      hosts.push_back(host);
    }
  }
  return hosts;
}

Status certify(const CertificateFiles& files, const CertificateRequest& request,
               const CertificateFiles& issuer, std::string& output) {
  std::error_code ignored;
  const bool is_renewal = fs::exists(files.certificate, ignored);
  GOAKT_TRY(const auto issuer_end, write_certificate(files, request, issuer));
  const bool ends_early = issuer_end < std::chrono::floor<std::chrono::days>(request.expiry);
  output += (is_renewal ? "renewed " : "created ") + std::string(files.certificate) + " for " +
            request.common_name + ", valid until " +
            format_timestamp(ends_early ? WallTime(issuer_end) : request.expiry).substr(0, 10) +
            (ends_early ? ", when its authority expires; renew that with goaktd tls init\n" : "\n");
  return {};
}

Status init_authorities(const fs::path& directory, const CommandLine& line, std::string& output) {
  for (const auto& [file, name] :
       {std::pair{tls_directory::kNodeAuthority, "goakt nodes"},
        std::pair{tls_directory::kClientAuthority, tls_directory::kClientAuthorityName}}) {
    const CertificateFiles files = authority_files(directory / file);
    const CertificateRequest request{.use = CertificateRequest::Use::authority,
                                     .common_name = name,
                                     .expiry = after_days(line.days.value_or(kAuthorityDays))};
    GOAKT_CHECK(certify(files, request, files, output));
  }
  return {};
}

Result<CertificateRequest> certificate_request(const fs::path& directory, const CommandLine& line) {
  const auto invalid = [](const std::string& why) {
    return fail(ErrorCode::invalid_argument, why);
  };
  const bool is_node = line.role == "node";
  if (line.authority.empty() ||
      (!is_node && std::ranges::count(tls_directory::kClientRoles, line.role) == 0))
    return invalid("tls issue requires --ca DIR and --role node|admin|operator|viewer|caller");
  if (!is_node && !line.hosts.empty()) return invalid("--host requires --role node");
  GOAKT_TRY(const auto hosts, certifiable_hosts(line.hosts));
  std::error_code ignored;
  // The keys must not travel to the holder, and their certificates must not be overwritten.
  if (fs::exists(authority_files(directory / tls_directory::kNodeAuthority).key, ignored) ||
      fs::exists(authority_files(directory / tls_directory::kClientAuthority).key, ignored))
    return invalid(directory.string() + " has the keys of the authorities; use another directory");
  // These are replaced whatever they contain, so a link could destroy any file.
  for (const char* copy : {tls_directory::kNodeAuthority, tls_directory::kClientAuthority})
    if (fs::is_symlink(directory / copy, ignored))
      return invalid((directory / copy).string() + " is a symbolic link; remove it");
  const std::string holder =
      (fs::absolute(directory, ignored) / "").lexically_normal().parent_path().filename();
  if (!is_word_with(tls_directory::kHolderPunctuation, holder) || holder.size() > kMaxHolderLength)
    return invalid("\"" + holder + "\" cannot name a certificate: use 1 to " +
                   std::to_string(kMaxHolderLength) + " letters, digits and . _ @ -");
  return CertificateRequest{
      .use = is_node ? CertificateRequest::Use::node : CertificateRequest::Use::client,
      .common_name = tls_directory::common_name(line.role, holder),
      .hosts = hosts,
      .expiry = after_days(line.days.value_or(kCertificateDays))};
}

Status issue_certificate(const fs::path& directory, const CommandLine& line, std::string& output) {
  using namespace tls_directory;
  GOAKT_TRY(const CertificateRequest request, certificate_request(directory, line));
  const bool is_node = request.use == CertificateRequest::Use::node;
  const fs::path authorities = resolve_path(line.authority);
  GOAKT_CHECK(certify({directory / kCertificate, directory / kKey}, request,
                      authority_files(authorities / (is_node ? kNodeAuthority : kClientAuthority)),
                      output));
  GOAKT_CHECK(copy_certificates(authorities / kNodeAuthority, directory / kNodeAuthority));
  if (!is_node) return {};
  return copy_certificates(authorities / kClientAuthority, directory / kClientAuthority);
}

}  // namespace

int run_tls_command(const CommandLine& line) {
  if (line.arguments.empty() || line.arguments.front().empty())
    return report_error(kUsage,
                        Error(ErrorCode::invalid_argument, line.command + " requires a directory"));
  const auto run = line.command == "tls init" ? init_authorities : issue_certificate;
  std::string output;
  const Status done = run(resolve_path(line.arguments.front()), line, output);
  const int exit = print_output(output);
  if (done) return exit;
  const Error& error = done.error();
  return report_error(error.is(ErrorCode::invalid_argument)    ? kUsage
                      : error.is(ErrorCode::permission_denied) ? kPermission
                                                               : kIo,
                      error);
}

}  // namespace goakt::daemon
