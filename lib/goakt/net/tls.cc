#include "goakt/net/tls.h"

#include "goakt/base/limits.h"
#include "goakt/base/mutex.h"
#include "goakt/net/internal/tls_state.h"

#include <openssl/err.h>
#include <openssl/pem.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <ctime>
#include <fstream>
#include <iterator>

namespace goakt::net {

namespace internal {

namespace {

constexpr std::size_t kMaxSessions = 32;  // like GoAkt's client

}  // namespace

bool TlsState::is_guest(const SSL* ssl) const {
  if (!without_guests) return false;
  // A resumed session has no verified chain, so the peer's certificates are verified again.
  X509* const certificate = SSL_get0_peer_certificate(ssl);
  const TlsPtr<X509_STORE_CTX> verification(X509_STORE_CTX_new());
  const bool is_trusted = certificate != nullptr && verification &&
                          X509_STORE_CTX_init(verification.get(), without_guests.get(), certificate,
                                              SSL_get_peer_cert_chain(ssl)) == 1 &&
                          X509_STORE_CTX_set_default(verification.get(), "ssl_client") == 1 &&
                          X509_verify_cert(verification.get()) == 1;
  ERR_clear_error();
  return !is_trusted;
}

void TlsState::remember(const std::string& peer, TlsPtr<SSL_SESSION> session) {
  MutexLock lock(sessions_mutex);
  if (at_limit(Limit::tls_sessions, sessions.size() >= kMaxSessions && !sessions.contains(peer)))
    sessions.erase(sessions.begin());
  sessions[peer] = std::move(session);
}

void TlsState::resume(SSL* ssl, const std::string& peer) {
  MutexLock lock(sessions_mutex);
  const auto found = sessions.find(peer);
  if (found == sessions.end()) return;
  // OpenSSL invalidates a session that it has used, but a short connection reads no further one.
  const TlsPtr<SSL_SESSION> copy(SSL_SESSION_dup(found->second.get()));
  SSL_set_session(ssl, copy.get());
}

std::string take_tls_error() {
  const unsigned long code = ERR_peek_last_error();
  const char* const reason = code != 0 ? ERR_reason_error_string(code) : nullptr;
  ERR_clear_error();
  return reason != nullptr ? reason : "cannot be used";
}

}  // namespace internal

namespace {

using internal::TlsPtr;
using internal::TlsState;
using Source = TlsProblem::Source;

constexpr long kMaxServerSessions = 1024;

// Stores the session of a client connection. The context refers to its TlsState, and the connection
// to the name of its peer.
int on_new_session(SSL* ssl, SSL_SESSION* session) {
  auto* const state = static_cast<TlsState*>(SSL_CTX_get_app_data(SSL_get_SSL_CTX(ssl)));
  const auto* const peer = static_cast<const std::string*>(SSL_get_app_data(ssl));
  if (peer == nullptr) return 0;
  state->remember(*peer, TlsPtr<SSL_SESSION>(session));
  return 1;  // takes ownership of the session
}

std::chrono::sys_seconds to_time(const ASN1_TIME* time) {
  tm date{};
  ASN1_TIME_to_tm(time, &date);
  return std::chrono::sys_seconds(std::chrono::seconds(::timegm(&date)));
}

std::string to_text(std::chrono::sys_seconds time) {
  const std::time_t seconds = time.time_since_epoch().count();
  tm date{};
  ::gmtime_r(&seconds, &date);
  char text[64];
  return {text, std::strftime(text, sizeof text, "%Y-%m-%d %H:%M:%S UTC", &date)};
}

// Returns why peers reject the certificate at this time, or nothing if they accept it.
std::optional<std::string> validity_problem(const X509* certificate) {
  if (X509_cmp_current_time(X509_get0_notAfter(certificate)) < 0)
    return "expired on " + to_text(to_time(X509_get0_notAfter(certificate)));
  if (X509_cmp_current_time(X509_get0_notBefore(certificate)) > 0)
    return "is not valid before " + to_text(to_time(X509_get0_notBefore(certificate)));
  return std::nullopt;
}

// Creates the OpenSSL context of TlsOptions and collects everything that is wrong with them.
class TlsLoader {
 public:
  explicit TlsLoader(const TlsOptions& options, bool is_server)
      : options_(options), is_server_(is_server) {}

  std::shared_ptr<TlsState> load() {
    ERR_clear_error();
    auto state = std::make_shared<TlsState>();
    state->options = options_;
    state->is_server = is_server_;
    state->context.reset(SSL_CTX_new(is_server_ ? TLS_server_method() : TLS_client_method()));
    context_ = state->context.get();
    if (context_ == nullptr) {
      add_problem(Source::options, "", internal::take_tls_error());
      return state;
    }
    SSL_CTX_set_app_data(context_, state.get());
    SSL_CTX_set_min_proto_version(context_, TLS1_2_VERSION);
    SSL_CTX_set_options(context_, SSL_OP_NO_RENEGOTIATION | SSL_OP_NO_COMPRESSION);
    SSL_CTX_set_mode(context_, SSL_MODE_ENABLE_PARTIAL_WRITE | SSL_MODE_ACCEPT_MOVING_WRITE_BUFFER |
                                   SSL_MODE_RELEASE_BUFFERS);
    SSL_CTX_set_read_ahead(context_, 1);  // reads a record by one system call instead of two
    if (!options_.certificate.empty()) {
      load_certificate();
      load_key();
    }
    if (is_server_)
      prepare_server();
    else
      prepare_client();
    state->expiry = expiry_;
    state->authority_expiry = authority_expiry_;
    if (is_server_ && !options_.guest_authorities.empty())
      state->without_guests = std::move(authorities_);
    return state;
  }

  std::vector<TlsProblem>& problems() { return problems_; }

  std::vector<TlsProblem>& warnings() { return warnings_; }

 private:
  static TlsProblem make_problem(Source source, const std::string& file, std::string reason) {
    return {source, file.starts_with("-----BEGIN") ? std::string() : file, std::move(reason)};
  }

  void add_problem(Source source, const std::string& file, std::string reason) {
    problems_.push_back(make_problem(source, file, std::move(reason)));
  }

  void add_warning(Source source, const std::string& file, std::string reason) {
    warnings_.push_back(make_problem(source, file, std::move(reason)));
  }

  // Takes note of a certificate of the chain.
  void check_validity(const X509* certificate) {
    const auto expiry = to_time(X509_get0_notAfter(certificate));
    expiry_ = std::min(expiry_.value_or(expiry), expiry);
    if (const auto problem = validity_problem(certificate))
      add_warning(Source::certificate, options_.certificate, "the certificate " + *problem);
  }

  // Returns null, and adds a problem, if the file cannot be read.
  TlsPtr<BIO> open_pem(Source source, const std::string& file) {
    std::string text = file;
    if (!file.starts_with("-----BEGIN")) {
      std::ifstream in(file, std::ios::binary);
      text.assign(std::istreambuf_iterator<char>(in), std::istreambuf_iterator<char>());
      if (!in.is_open() || in.bad()) {
        add_problem(source, file, std::strerror(errno));
        return nullptr;
      }
    }
    TlsPtr<BIO> bio(BIO_new(BIO_s_mem()));
    BIO_write(bio.get(), text.data(), static_cast<int>(text.size()));
    return bio;
  }

  void load_certificate() {
    const TlsPtr<BIO> chain = open_pem(Source::certificate, options_.certificate);
    if (!chain) return;
    while (X509* const read = PEM_read_bio_X509(chain.get(), nullptr, nullptr, nullptr)) {
      const TlsPtr<X509> certificate(read);
      const bool is_used = has_certificate_ ? SSL_CTX_add1_chain_cert(context_, read) == 1
                                            : SSL_CTX_use_certificate(context_, read) == 1;
      if (!is_used)
        return add_problem(Source::certificate, options_.certificate, internal::take_tls_error());
      has_certificate_ = true;
      check_validity(read);
    }
    ERR_clear_error();  // OpenSSL reports the end of the text as an error
    if (!has_certificate_)
      add_problem(Source::certificate, options_.certificate, "contains no certificate");
  }

  void load_key() {
    const TlsPtr<BIO> text = open_pem(Source::key, options_.key);
    if (!text) return;
    const TlsPtr<EVP_PKEY> key(PEM_read_bio_PrivateKey(text.get(), nullptr, nullptr, nullptr));
    const bool is_used = key && SSL_CTX_use_PrivateKey(context_, key.get()) == 1 &&
                         (!has_certificate_ || SSL_CTX_check_private_key(context_) == 1);
    if (is_used) return;
    ERR_clear_error();
    add_problem(Source::key, options_.key,
                key ? "does not belong to the certificate " + options_.certificate
                    : "contains no private key, or an encrypted one");
  }

  // Returns true if `authorities_` has this authority, or has signed it.
  bool is_trusted(X509* authority) const {
    const TlsPtr<X509_STORE_CTX> verification(X509_STORE_CTX_new());
    if (X509_STORE_CTX_init(verification.get(), authorities_.get(), authority, nullptr) != 1)
      return false;
    X509_STORE_CTX_set_flags(verification.get(), X509_V_FLAG_NO_CHECK_TIME);
    return X509_verify_cert(verification.get()) == 1;
  }

  void load_authorities(Source source, const std::string& file) {
    const TlsPtr<BIO> text = open_pem(source, file);
    if (!text) return;
    std::size_t count = 0;
    std::size_t valid = 0;
    std::chrono::sys_seconds last_expiry{};
    std::string problem;
    while (X509* const read = PEM_read_bio_X509(text.get(), nullptr, nullptr, nullptr)) {
      const TlsPtr<X509> certificate(read);
      if (source == Source::authorities)
        X509_STORE_add_cert(authorities_.get(), read);
      else if (is_trusted(read))
        add_problem(source, file, "must not be an authority of the nodes, or be signed by one");
      X509_STORE_add_cert(SSL_CTX_get_cert_store(context_), read);
      if (is_server_) SSL_CTX_add_client_CA(context_, read);
      ++count;
      last_expiry = std::max(last_expiry, to_time(X509_get0_notAfter(read)));
      if (const auto found = validity_problem(read))
        problem = *found;
      else
        ++valid;
    }
    ERR_clear_error();
    authority_expiry_ = std::min(authority_expiry_.value_or(last_expiry), last_expiry);
    if (count == 0)
      add_problem(source, file, "contains no certificate");
    else if (valid == 0)
      add_warning(source, file, "the authority " + problem);
  }

  void prepare_server() {
    if (options_.certificate.empty())
      add_problem(Source::options, "", "a TLS server requires a certificate");
    static constexpr unsigned char kSessionContext[] = "goakt";
    SSL_CTX_set_session_id_context(context_, kSessionContext, sizeof kSessionContext - 1);
    // A ticket refers to a session in memory. If it contained the session, each handshake would
    // decode the client's certificate several times, which costs more than all else.
    SSL_CTX_set_options(context_, SSL_OP_NO_TICKET);
    SSL_CTX_set_num_tickets(context_, 1);
    SSL_CTX_sess_set_cache_size(context_, kMaxServerSessions);
    if (options_.authorities.empty()) return;
    load_authorities(Source::authorities, options_.authorities);
    if (!options_.guest_authorities.empty())
      load_authorities(Source::guest_authorities, options_.guest_authorities);
    const int required = options_.require_client_certificate ? SSL_VERIFY_FAIL_IF_NO_PEER_CERT : 0;
    SSL_CTX_set_verify(context_, SSL_VERIFY_PEER | required, nullptr);
  }

  void prepare_client() {
    SSL_CTX_set_session_cache_mode(context_, SSL_SESS_CACHE_CLIENT | SSL_SESS_CACHE_NO_INTERNAL);
    SSL_CTX_sess_set_new_cb(context_, on_new_session);
    SSL_CTX_set_verify(context_, options_.verify ? SSL_VERIFY_PEER : SSL_VERIFY_NONE, nullptr);
    if (!options_.authorities.empty())
      return load_authorities(Source::authorities, options_.authorities);
    if (SSL_CTX_set_default_verify_paths(context_) != 1)
      add_problem(Source::options, "", internal::take_tls_error());
  }

  const TlsOptions& options_;
  const bool is_server_;
  SSL_CTX* context_ = nullptr;
  TlsPtr<X509_STORE> authorities_{X509_STORE_new()};  // without those of guests
  bool has_certificate_ = false;
  std::optional<std::chrono::sys_seconds> expiry_;
  std::optional<std::chrono::sys_seconds> authority_expiry_;
  std::vector<TlsProblem> problems_;
  std::vector<TlsProblem> warnings_;
};

std::string to_text(const TlsProblem& problem) {
  const std::string where = problem.file.empty() ? ": " : " " + problem.file + ": ";
  switch (problem.source) {
    case Source::certificate:
      return "certificate" + where + problem.reason;
    case Source::key:
      return "key" + where + problem.reason;
    case Source::authorities:
    case Source::guest_authorities:
      return "authorities" + where + problem.reason;
    case Source::options:
      break;
  }
  return problem.reason;
}

Result<std::shared_ptr<TlsState>> load_state(const TlsOptions& options, bool is_server) {
  TlsLoader loader(options, is_server);
  auto state = loader.load();
  if (loader.problems().empty()) return state;
  return fail(ErrorCode::invalid_tls_configuration, to_text(loader.problems().front()));
}

}  // namespace

struct TlsContext::Impl {
  explicit Impl(std::shared_ptr<TlsState> loaded) : state(std::move(loaded)) {}

  mutable Mutex mutex;
  std::shared_ptr<TlsState> state GOAKT_GUARDED_BY(mutex);
};

TlsContext::TlsContext(std::unique_ptr<Impl> impl) : impl_(std::move(impl)) {}

TlsContext::~TlsContext() = default;

Result<std::shared_ptr<TlsContext>> TlsContext::server(const TlsOptions& options) {
  GOAKT_TRY(auto state, load_state(options, true));
  return std::shared_ptr<TlsContext>(new TlsContext(std::make_unique<Impl>(std::move(state))));
}

Result<std::shared_ptr<TlsContext>> TlsContext::client(const TlsOptions& options) {
  GOAKT_TRY(auto state, load_state(options, false));
  return std::shared_ptr<TlsContext>(new TlsContext(std::make_unique<Impl>(std::move(state))));
}

std::vector<TlsProblem> TlsContext::server_problems(const TlsOptions& options) {
  TlsLoader loader(options, true);
  loader.load();
  return std::move(loader.problems());
}

std::vector<TlsProblem> TlsContext::server_warnings(const TlsOptions& options) {
  TlsLoader loader(options, true);
  loader.load();
  return std::move(loader.warnings());
}

std::optional<std::string> TlsContext::trust_problem(const TlsOptions& options) {
  TlsLoader loader(options, true);
  const auto state = loader.load();
  if (!loader.problems().empty() || options.authorities.empty()) return std::nullopt;
  SSL_CTX* const context = state->context.get();
  STACK_OF(X509)* chain = nullptr;
  SSL_CTX_get0_chain_certs(context, &chain);
  const TlsPtr<X509_STORE_CTX> verification(X509_STORE_CTX_new());
  if (X509_STORE_CTX_init(verification.get(), SSL_CTX_get_cert_store(context),
                          SSL_CTX_get0_certificate(context), chain) != 1)
    return std::nullopt;
  X509_STORE_CTX_set_flags(verification.get(), X509_V_FLAG_NO_CHECK_TIME);
  if (X509_verify_cert(verification.get()) == 1) return std::nullopt;
  ERR_clear_error();
  return X509_verify_cert_error_string(X509_STORE_CTX_get_error(verification.get()));
}

std::optional<std::chrono::sys_seconds> TlsContext::expiry() const {
  return state()->expiry;
}

std::optional<std::chrono::sys_seconds> TlsContext::authority_expiry() const {
  return state()->authority_expiry;
}

Status TlsContext::reload() {
  const auto current = state();
  GOAKT_TRY(auto reloaded, load_state(current->options, current->is_server));
  MutexLock lock(impl_->mutex);
  impl_->state = std::move(reloaded);
  return {};
}

void TlsContext::replace(const TlsContext& other) {
  auto replacement = other.state();
  MutexLock lock(impl_->mutex);
  impl_->state = std::move(replacement);
}

std::shared_ptr<TlsState> TlsContext::state() const {
  MutexLock lock(impl_->mutex);
  return impl_->state;
}

}  // namespace goakt::net
