#include "goakt/server/daemon/tls_commands.h"

#include "goakt/base/formats/timestamp.h"
#include "goakt/base/text.h"
#include "goakt/config/tls_directory.h"
#include "goakt/server/daemon/certificates.h"
#include "goakt/server/daemon/error_report.h"
#include "goakt/server/daemon/exit_codes.h"

#include <algorithm>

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

Status certify(const CertificateFiles& files, const CertificateRequest& request,
               const CertificateFiles& issuer, std::string& output) {
  std::error_code ignored;
  const bool is_renewal = fs::exists(files.certificate, ignored);
  GOAKT_CHECK(write_certificate(files, request, issuer));
  output += (is_renewal ? "renewed " : "created ") + std::string(files.certificate) + " for " +
            request.common_name + ", valid until " +
            format_timestamp(request.expiry).substr(0, 10) + "\n";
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
  for (const std::string& host : line.hosts)
    if (!is_word_with(".-_*", host) &&
        !(is_word_with(".:", host) && std::ranges::count(host, ':') > 1))
      return invalid("--host: \"" + host + "\" is neither a host name nor an IP address");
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
      .hosts = line.hosts,
      .expiry = after_days(line.days.value_or(kCertificateDays))};
}

Status issue_certificate(const fs::path& directory, const CommandLine& line, std::string& output) {
  using namespace tls_directory;
  GOAKT_TRY(const CertificateRequest request, certificate_request(directory, line));
  const bool is_node = request.use == CertificateRequest::Use::node;
  const fs::path authorities = line.authority;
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
  const Status done = run(line.arguments.front(), line, output);
  const int exit = print_output(output);
  if (done) return exit;
  const Error& error = done.error();
  return report_error(error.is(ErrorCode::invalid_argument)    ? kUsage
                      : error.is(ErrorCode::permission_denied) ? kPermission
                                                               : kIo,
                      error);
}

}  // namespace goakt::daemon
