#include "goakt/net/internal/socket_stream.h"

#include "goakt/net/internal/tls_state.h"
#include "goakt/net/tls.h"

#include <climits>
#include <openssl/err.h>
#include <openssl/x509v3.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <chrono>
#include <cstdint>
#include <cstring>
#include <ctime>
#include <sys/socket.h>

namespace goakt::net::internal {

namespace {

IoResult failed(std::string why) {
  return {.state = IoState::failed, .error = Error(ErrorCode::connection_lost, std::move(why))};
}

IoResult from_errno(int error, IoState wanted) {
  if (error == EAGAIN || error == EWOULDBLOCK) return {.state = wanted};
  return failed(std::strerror(error));
}

class PlainStream final : public SocketStream {
 public:
  explicit PlainStream(int descriptor) : descriptor_(descriptor) {}

  IoResult handshake() override { return {}; }

  IoResult read(char* out, std::size_t size) override {
    for (;;) {
      const ssize_t got = ::recv(descriptor_, out, size, 0);
      is_drained_ = got > 0 && static_cast<std::size_t>(got) < size;
      if (got > 0) return {.bytes = static_cast<std::size_t>(got)};
      if (got == 0) return {.state = IoState::end};
      if (errno != EINTR) return from_errno(errno, IoState::want_read);
    }
  }

  IoResult write(std::span<const iovec> pieces) override {
    msghdr message = {};
    message.msg_iov = const_cast<iovec*>(pieces.data());
    message.msg_iovlen = pieces.size();
    for (;;) {
      // With send(), the kernel has no list of pieces to copy and check.
      const ssize_t sent = pieces.size() == 1 ? ::send(descriptor_, pieces[0].iov_base,
                                                       pieces[0].iov_len, MSG_NOSIGNAL)
                                              : ::sendmsg(descriptor_, &message, MSG_NOSIGNAL);
      if (sent >= 0) return {.bytes = static_cast<std::size_t>(sent)};
      if (errno != EINTR) return from_errno(errno, IoState::want_write);
    }
  }

  bool is_drained() const override { return is_drained_; }

  void end_writing() override { ::shutdown(descriptor_, SHUT_WR); }

 private:
  int descriptor_;
  bool is_drained_ = false;
};

class TlsStream final : public SocketStream {
 public:
  TlsStream(const TlsContext& context, std::shared_ptr<TlsState> state, TlsPtr<SSL> ssl,
            std::string peer, int descriptor, TlsPeer& admitted)
      : context_(context.shared_from_this()),
        state_(std::move(state)),
        admitted_(admitted),
        ssl_(std::move(ssl)),
        peer_(std::move(peer)),
        descriptor_(descriptor) {
    if (!peer_.empty()) SSL_set_app_data(ssl_.get(), &peer_);
    BIO* const reader = SSL_get_rbio(ssl_.get());
    BIO_set_callback_arg(reader, reinterpret_cast<char*>(this));
    BIO_set_callback_ex(reader, &observe_reader);
  }

  // Keeps the session valid also if the connection is reset.
  ~TlsStream() override { SSL_set_shutdown(ssl_.get(), SSL_SENT_SHUTDOWN); }

  IoResult handshake() override {
    ERR_clear_error();
    const int result = SSL_do_handshake(ssl_.get());
    is_established_ = result == 1;
    if (is_established_) return admit();
    IoResult failure = outcome(result, "TLS handshake");
    const bool has_sent_nothing = peer_.empty() && BIO_number_read(SSL_get_rbio(ssl_.get())) == 0;
    if (failure.state == IoState::failed && has_sent_nothing) return {.state = IoState::end};
    return failure;
  }

  IoResult read(char* out, std::size_t size) override {
    if (is_admission_stale())
      if (IoResult result = admit_again(); result.state != IoState::done) return result;
    ERR_clear_error();
    is_socket_drained_ = false;
    const int got = SSL_read(ssl_.get(), out, limited(size));
    if (got > 0) return {.bytes = static_cast<std::size_t>(got)};
    return outcome(got, "TLS");
  }

  IoResult write(std::span<const iovec> pieces) override {
    if (is_admission_stale())
      if (IoResult result = admit_again(); result.state != IoState::done) return result;
    ERR_clear_error();
    const auto [data, size] = gather(pieces);
    const int sent = SSL_write(ssl_.get(), data, limited(size));
    if (sent > 0) return {.bytes = static_cast<std::size_t>(sent)};
    return outcome(sent, "TLS");
  }

  bool is_drained() const override {
    return is_socket_drained_ && SSL_has_pending(ssl_.get()) == 0;
  }

  void end_writing() override {
    ERR_clear_error();
    if (is_established_) SSL_shutdown(ssl_.get());
    ERR_clear_error();
    ::shutdown(descriptor_, SHUT_WR);
  }

 private:
  // OpenSSL verifies nothing when a session is resumed.
  IoResult admit() {
    admitted_by_ = context_->state();
    auto peer = admitted_by_->admit(ssl_.get(), Dates::checked);
    SSL_SESSION* const session = SSL_get0_session(ssl_.get());
    if (!peer) {
      SSL_CTX_remove_session(state_->context.get(), session);
      state_->forget(peer_);
      return failed("TLS handshake: " + peer.error().message());
    }
    admitted_ = *std::move(peer);
    // The session ends with the certificate. In the full handshake that follows, the peer either
    // presents a renewed one or gets an alert with the reason.
    const long left =
        std::chrono::system_clock::to_time_t(admitted_.expiry) - std::time(nullptr) - 1;
    if (left < SSL_SESSION_get_timeout(session))
      SSL_SESSION_set_timeout(session, std::max(left, 0L));
    return {};
  }

  bool is_admission_stale() const {
    return admitted_by_->is_replaced ||
           (admitted_.is_guest && SystemClock::instance().wall() >= admitted_.expiry);
  }

  IoResult admit_again() {
    auto current = context_->state();
    const auto peer =
        current->admit(ssl_.get(), admitted_.is_guest ? Dates::checked : Dates::ignored);
    if (!peer) return failed("TLS: " + peer.error().message());
    if (peer->is_guest != admitted_.is_guest)
      return failed("TLS: the permissions of " + peer->subject + " have changed");
    admitted_.expiry = peer->expiry;
    admitted_by_ = std::move(current);
    return {};
  }

  // OpenSSL calls this before and after each operation on the BIO from which it reads.
  static long observe_reader(BIO* reader, int operation, const char*, std::size_t wanted, int, long,
                             int result, std::size_t* got) {
    if (operation == (BIO_CB_READ | BIO_CB_RETURN)) {
      auto* const self = reinterpret_cast<TlsStream*>(BIO_get_callback_arg(reader));
      self->is_socket_drained_ = result > 0 && *got < wanted;
    }
    return result;
  }

  static int limited(std::size_t size) {
    return static_cast<int>(std::min<std::size_t>(size, INT_MAX));
  }

  // Combines short pieces into one TLS record, because each record adds a header, a tag and a
  // system call.
  static std::pair<const char*, std::size_t> gather(std::span<const iovec> pieces) {
    thread_local std::array<char, 16 * 1024> record;  // the maximum size of a TLS record
    const auto* const first = static_cast<const char*>(pieces[0].iov_base);
    if (pieces.size() == 1 || pieces[0].iov_len >= record.size()) return {first, pieces[0].iov_len};
    std::size_t size = 0;
    for (const iovec& piece : pieces) {
      const std::size_t taken = std::min(piece.iov_len, record.size() - size);
      std::memcpy(record.data() + size, piece.iov_base, taken);
      size += taken;
    }
    return {record.data(), size};
  }

  IoResult outcome(int result, std::string_view what) {
    const int saved = errno;
    switch (SSL_get_error(ssl_.get(), result)) {
      case SSL_ERROR_WANT_READ:
        return {.state = IoState::want_read};
      case SSL_ERROR_WANT_WRITE:
        return {.state = IoState::want_write};
      case SSL_ERROR_ZERO_RETURN:
        return {.state = IoState::end};
      case SSL_ERROR_SYSCALL:
        is_established_ = false;
        return saved == 0 ? IoResult{.state = IoState::end}
                          : failed(std::string(what) + ": " + std::strerror(saved));
      default:
        break;
    }
    // The peer has closed the connection without a TLS close message. That is treated like a
    // regular end, because the reader of the stream detects a truncated message itself.
    if (is_established_ &&
        ERR_GET_REASON(ERR_peek_last_error()) == SSL_R_UNEXPECTED_EOF_WHILE_READING) {
      ERR_clear_error();
      is_established_ = false;
      return {.state = IoState::end};
    }
    is_established_ = false;
    std::string why = take_tls_error();
    if (const long error = SSL_get_verify_result(ssl_.get()); error != X509_V_OK)
      why += ": " + verification_error(error, SSL_get0_verified_chain(ssl_.get()));
    return failed(std::string(what) + ": " + why);
  }

  const std::shared_ptr<const TlsContext> context_;
  std::shared_ptr<TlsState> state_;        // must outlive ssl_, whose callbacks use it
  std::shared_ptr<TlsState> admitted_by_;  // null during the handshake
  TlsPeer& admitted_;
  TlsPtr<SSL> ssl_;
  const std::string peer_;  // the key under which a client stores its sessions; "" for a server
  int descriptor_;
  bool is_established_ = false;
  bool is_socket_drained_ = false;
};

int write_to_socket(BIO* bio, const char* data, int size) {
  const auto descriptor = static_cast<int>(reinterpret_cast<std::intptr_t>(BIO_get_data(bio)));
  const ssize_t sent = ::send(descriptor, data, static_cast<std::size_t>(size), MSG_NOSIGNAL);
  BIO_clear_retry_flags(bio);
  if (sent < 0 && (errno == EAGAIN || errno == EINTR)) BIO_set_retry_write(bio);
  return static_cast<int>(sent);
}

// OpenSSL's own BIO for sockets raises SIGPIPE, which the threads of an application that run a loop
// need not block. Returns false if OpenSSL fails.
bool set_writer(SSL* ssl, int descriptor) {
  static const BIO_METHOD* const method = [] {
    BIO_METHOD* const made =
        BIO_meth_new(BIO_get_new_index() | BIO_TYPE_SOURCE_SINK, "goakt socket");
    if (made == nullptr) return made;
    BIO_meth_set_write(made, &write_to_socket);
    BIO_meth_set_ctrl(
        made, [](BIO*, int command, long, void*) { return long{command == BIO_CTRL_FLUSH}; });
    return made;
  }();
  BIO* const bio = method != nullptr ? BIO_new(method) : nullptr;
  if (bio == nullptr) return false;
  BIO_set_data(bio, reinterpret_cast<void*>(std::intptr_t{descriptor}));
  BIO_set_init(bio, 1);
  SSL_set0_wbio(ssl, bio);
  return true;
}

bool set_expected_name(SSL* ssl, const std::string& name) {
  X509_VERIFY_PARAM* const expected = SSL_get0_param(ssl);
  if (X509_VERIFY_PARAM_set1_ip_asc(expected, name.c_str()) == 1) return true;
  ERR_clear_error();
  return SSL_set1_host(ssl, name.c_str()) == 1 && SSL_set_tlsext_host_name(ssl, name.c_str()) == 1;
}

}  // namespace

std::unique_ptr<SocketStream> plain_stream(int descriptor) {
  return std::make_unique<PlainStream>(descriptor);
}

std::unique_ptr<SocketStream> tls_stream(int descriptor, const TlsContext& context,
                                         const Endpoint& peer, TlsPeer& admitted) {
  auto state = context.state();
  TlsPtr<SSL> ssl(SSL_new(state->context.get()));
  if (!ssl || SSL_set_rfd(ssl.get(), descriptor) != 1 || !set_writer(ssl.get(), descriptor))
    return nullptr;
  if (state->is_server) {
    SSL_set_accept_state(ssl.get());
    return std::make_unique<TlsStream>(context, std::move(state), std::move(ssl), "", descriptor,
                                       admitted);
  }
  SSL_set_connect_state(ssl.get());
  const TlsOptions& options = state->options;
  if (!options.server_name.empty() && !set_expected_name(ssl.get(), options.server_name))
    return nullptr;
  std::string name = peer.to_string();
  state->resume(ssl.get(), name);
  return std::make_unique<TlsStream>(context, std::move(state), std::move(ssl), std::move(name),
                                     descriptor, admitted);
}

}  // namespace goakt::net::internal
