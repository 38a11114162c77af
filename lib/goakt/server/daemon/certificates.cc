#include "goakt/server/daemon/certificates.h"

#include "goakt/base/formats/pem.h"
#include "goakt/base/formats/read_file.h"
#include "goakt/base/replace_file.h"
#include "goakt/config/tls_directory.h"
#include "goakt/net/endpoint.h"

#include <openssl/ec.h>
#include <openssl/pem.h>
#include <openssl/rand.h>
#include <openssl/x509v3.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <ctime>
#include <memory>
#include <sys/stat.h>

namespace goakt::daemon {

namespace {

namespace fs = std::filesystem;

// A certificate is valid this many seconds before its creation, because clocks differ.
constexpr long kBackdating = 3'600;
constexpr mode_t kMaxCertificateMode = 0644;

struct FreeOpenssl {
  void operator()(BIO* bio) const { BIO_free(bio); }

  void operator()(X509_EXTENSION* extension) const { X509_EXTENSION_free(extension); }
};

template <class T>
using OpensslPtr = std::unique_ptr<T, FreeOpenssl>;

struct CertifiedKey {
  pem::Certificate certificate;
  pem::PrivateKey key;
};

tl::unexpected<Error> cannot_access(const char* verb, const fs::path& path) {
  const int reason = errno;
  return fail(reason == EACCES ? ErrorCode::permission_denied : ErrorCode::internal,
              std::string("cannot ") + verb + " " + path.string() + ": " + std::strerror(reason));
}

tl::unexpected<Error> unsuitable_file(const fs::path& path, const std::string& why) {
  return fail(ErrorCode::invalid_argument, path.string() + " " + why);
}

// The certificate may be missing, or both parts. A file that exists but cannot be read is an error,
// so that it is never replaced.
Result<CertifiedKey> read_certified_key(const CertificateFiles& files) {
  CertifiedKey found;
  if (!is_missing_file(files.certificate)) {
    GOAKT_TRY(auto chain, pem::read_certificates(files.certificate));
    found.certificate = std::move(chain.front());
  }
  if (!is_missing_file(files.key)) {
    GOAKT_TRY(found.key, pem::read_private_key(files.key));
  }
  if (found.certificate &&
      (!found.key || X509_check_private_key(found.certificate.get(), found.key.get()) != 1))
    return unsuitable_file(files.certificate,
                           "exists, but its key is not in " + files.key.string());
  return found;
}

Result<CertifiedKey> read_authority(const CertificateFiles& files) {
  GOAKT_TRY(CertifiedKey authority, read_certified_key(files));
  const std::string remedy = "; run goaktd tls init " + files.certificate.parent_path().string();
  if (!authority.certificate) return unsuitable_file(files.certificate, "does not exist" + remedy);
  if (X509_cmp_current_time(X509_get0_notAfter(authority.certificate.get())) < 0)
    return unsuitable_file(files.certificate, "has expired" + remedy);
  return authority;
}

// `print` writes to a BIO, and returns true if it has succeeded.
template <class Print>
Status write_pem(const fs::path& path, mode_t max_mode, const Print& print) {
  const OpensslPtr<BIO> buffer(BIO_new(BIO_s_mem()));
  if (!print(buffer.get())) return fail(ErrorCode::internal, "cannot encode " + path.string());
  char* text = nullptr;
  const auto size = static_cast<std::size_t>(BIO_ctrl(buffer.get(), BIO_CTRL_INFO, 0, &text));
  return replace_file(path, {text, size}, max_mode);
}

std::string common_name_in(const X509* certificate) {
  char name[256] = "";
  X509_NAME_get_text_by_NID(X509_get_subject_name(certificate), NID_commonName, name, sizeof name);
  return name;
}

// Returns the value of subjectAltName, as in x509v3_config(5).
std::string alternative_names(const std::vector<std::string>& hosts) {
  std::string names = std::string("IP:127.0.0.1,IP:::1,DNS:") + config::tls_directory::kNodeHost;
  for (const std::string& host : hosts) {
    const auto address = net::Endpoint::parse(host, 0);
    names += address ? ",IP:" + address->ip() : ",DNS:" + host;
  }
  return names;
}

// `previous` is the certificate that is renewed, or null.
bool add_x509_extensions(X509* certificate, const CertificateRequest& request, X509* issuer,
                         const X509* previous) {
  X509V3_CTX context{};
  X509V3_set_ctx(&context, issuer, certificate, nullptr, nullptr, 0);
  const auto add = [&](int id, const std::string& value) {
    const OpensslPtr<X509_EXTENSION> extension(
        X509V3_EXT_nconf_nid(nullptr, &context, id, value.c_str()));
    return extension && X509_add_ext(certificate, extension.get(), -1) == 1;
  };
  if (!add(NID_subject_key_identifier, "hash")) return false;
  if (request.use == CertificateRequest::Use::authority)
    return add(NID_basic_constraints, "critical,CA:TRUE,pathlen:0") &&
           add(NID_key_usage, "critical,keyCertSign");
  // This names the issuer's key and not its certificate, which can therefore be renewed.
  if (!add(NID_authority_key_identifier, "keyid") ||
      !add(NID_basic_constraints, "critical,CA:FALSE") ||
      !add(NID_key_usage, "critical,digitalSignature"))
    return false;
  if (request.use == CertificateRequest::Use::client) return add(NID_ext_key_usage, "clientAuth");
  if (!add(NID_ext_key_usage, "serverAuth,clientAuth")) return false;
  const int names = previous ? X509_get_ext_by_NID(previous, NID_subject_alt_name, -1) : -1;
  if (request.hosts.empty() && names >= 0)
    return X509_add_ext(certificate, X509_get_ext(previous, names), -1) == 1;
  return add(NID_subject_alt_name, alternative_names(request.hosts));
}

// The holder signs its own certificate if `authority` is empty.
Result<pem::Certificate> sign_certificate(const CertificateRequest& request,
                                          const CertifiedKey& holder,
                                          const CertifiedKey& authority) {
  pem::Certificate certificate(X509_new());
  X509* const made = certificate.get();
  X509* const issuer = authority.key ? authority.certificate.get() : made;
  const auto* const name = reinterpret_cast<const unsigned char*>(request.common_name.c_str());
  std::uint64_t serial = 0;
  const bool is_signed =
      X509_set_version(made, X509_VERSION_3) == 1 &&
      RAND_bytes(reinterpret_cast<unsigned char*>(&serial), sizeof serial) == 1 &&
      ASN1_INTEGER_set_uint64(X509_get_serialNumber(made), serial) == 1 &&
      X509_NAME_add_entry_by_txt(X509_get_subject_name(made), "CN", MBSTRING_UTF8, name, -1, -1,
                                 0) == 1 &&
      X509_set_issuer_name(made, X509_get_subject_name(issuer)) == 1 &&
      X509_gmtime_adj(X509_getm_notBefore(made), -kBackdating) != nullptr &&
      ASN1_TIME_set(X509_getm_notAfter(made),
                    std::chrono::system_clock::to_time_t(request.expiry)) != nullptr &&
      X509_set_pubkey(made, holder.key.get()) == 1 &&
      add_x509_extensions(made, request, issuer, holder.certificate.get()) &&
      X509_sign(made, (authority.key ? authority : holder).key.get(), EVP_sha256()) > 0;
  if (!is_signed)
    return fail(ErrorCode::internal, "cannot sign the certificate of " + request.common_name);
  return certificate;
}

}  // namespace

Result<std::chrono::sys_seconds> write_certificate(const CertificateFiles& files,
                                                   const CertificateRequest& request,
                                                   const CertificateFiles& issuer) {
  CertifiedKey authority;
  if (request.use != CertificateRequest::Use::authority) {
    GOAKT_TRY(authority, read_authority(issuer));
  }
  const fs::path directory = files.key.parent_path();
  std::error_code ignored;  // The creation of the directory itself reports the reason.
  fs::create_directories(directory.parent_path(), ignored);
  if (::mkdir(directory.c_str(), 0700) != 0 && errno != EEXIST)
    return cannot_access("create", directory);

  const FileLock lock(files.key);
  GOAKT_TRY(CertifiedKey holder, read_certified_key(files));
  if (holder.certificate)
    if (const auto name = common_name_in(holder.certificate.get()); name != request.common_name)
      return unsuitable_file(
          files.certificate,
          "belongs to " + name + ", not to " + request.common_name + "; use another directory");
  if (holder.certificate && authority.key &&
      X509_verify(holder.certificate.get(), authority.key.get()) != 1)
    return unsuitable_file(files.certificate, "was issued by another authority than " +
                                                  issuer.certificate.string() +
                                                  "; use another directory");
  if (!holder.key) {
    holder.key.reset(EVP_PKEY_Q_keygen(nullptr, nullptr, "EC", "P-256"));
    GOAKT_CHECK(write_pem(files.key, 0600, [key = holder.key.get()](BIO* out) {
      return key && PEM_write_bio_PrivateKey(out, key, nullptr, nullptr, 0, nullptr, nullptr) == 1;
    }));
  }
  GOAKT_TRY(const auto certificate, sign_certificate(request, holder, authority));
  GOAKT_CHECK(write_pem(files.certificate, kMaxCertificateMode,
                        [&](BIO* out) { return PEM_write_bio_X509(out, certificate.get()) == 1; }));
  tm end{};
  ASN1_TIME_to_tm(X509_get0_notAfter((authority.key ? authority.certificate : certificate).get()),
                  &end);
  return std::chrono::sys_seconds(std::chrono::seconds(::timegm(&end)));
}

Status copy_certificates(const fs::path& from, const fs::path& to) {
  GOAKT_TRY(const auto all, pem::read_certificates(from));
  return write_pem(to, kMaxCertificateMode, [&](BIO* out) {
    return std::ranges::all_of(all, [out](const pem::Certificate& one) {
      return PEM_write_bio_X509(out, one.get()) == 1;
    });
  });
}

}  // namespace goakt::daemon
