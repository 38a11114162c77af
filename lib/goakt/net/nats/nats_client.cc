#include "goakt/net/nats/nats_client.h"

#include "goakt/base/async/completion.h"
#include "goakt/base/formats/server_url.h"
#include "goakt/base/host_port.h"
#include "goakt/base/mutex.h"
#include "goakt/base/random.h"
#include "goakt/base/text.h"
#include "goakt/config/node_keys.h"
#include "goakt/config/settings.h"
#include "goakt/net/abandonable_pool.h"
#include "goakt/net/http/client/failover.h"
#include "goakt/net/lookups.h"
#include "goakt/net/nats/internal/handles.h"

#include <openssl/ssl.h>

#include <algorithm>
#include <atomic>
#include <cstdint>
#include <cstdlib>
#include <optional>
#include <utility>

namespace goakt::nats {

namespace {

using namespace std::chrono_literals;

// Beyond these limits, the messages of a subscription are dropped.
constexpr int kMaxPendingMessages = 10'000;
constexpr int kMaxPendingBytes = 16 * 1024 * 1024;

std::optional<HostPort> address_of(std::string_view server) {
  const Result<ServerUrl> url = ServerUrl::parse(server, "nats");
  if (!url || (url->scheme != "nats" && url->scheme != "tls") || url->port == 0 ||
      !url->path.empty() || !url->query.empty())
    return std::nullopt;
  return HostPort{url->host, url->port};
}

bool has_tls_scheme(const Options& options) {
  return std::any_of(options.servers.begin(), options.servers.end(),
                     [](const auto& text) { return lower_case(text).starts_with("tls://"); });
}

// Does not repeat the address, which may contain a password by mistake.
Status check_server(const std::string& server) {
  if (server.find('@') != std::string::npos)
    return fail(ErrorCode::invalid_argument,
                "the address of a NATS server must not contain credentials");
  if (address_of(server)) return {};
  return unexpected(
      Error(ErrorCode::invalid_argument,
            "\"" + server + "\" is not the address of a NATS server, such as nats://10.0.0.1:4222")
          .with_hint(ipv6_advice(server).value_or("")));
}

// Instead of the library's handler, which prints to stderr. See check_permissions().
void ignore_error(natsConnection*, natsSubscription*, natsStatus, void*) {}

Status set_credentials(natsOptions* out, const Options& options) {
  if (!options.credentials_file.empty())
    return check(
        natsOptions_SetUserCredentialsFromFiles(out, options.credentials_file.c_str(), nullptr));
  if (!options.token.empty()) return check(natsOptions_SetToken(out, options.token.c_str()));
  if (options.username.empty()) return {};
  return check(natsOptions_SetUserInfo(out, options.username.c_str(), options.password.c_str()));
}

// Turns TLS on, and returns the OpenSSL context that the options own. cnats 3.4 has no function
// that reveals it, but OpenSSL reports each new context to those who keep data in contexts.
Result<SSL_CTX*> enable_tls(natsOptions* out) {
  static thread_local SSL_CTX* newest = nullptr;
  static const int kIndex = SSL_CTX_get_ex_new_index(
      0, nullptr,
      [](void* context, void*, CRYPTO_EX_DATA*, int, long, void*) {
        newest = static_cast<SSL_CTX*>(context);
      },
      nullptr, nullptr);
  newest = nullptr;
  GOAKT_CHECK(check(natsOptions_SetSecure(out, true)));
  if (kIndex < 0 || newest == nullptr)
    return fail(ErrorCode::invalid_argument, "NATS: libnats does not use this program's OpenSSL");
  return newest;
}

Status set_tls(natsOptions* out, const Options& options) {
  const http::Tls& tls = options.tls;
  if (has_tls_scheme(options) || !tls.ca_file.empty() || !tls.cert_file.empty()) {
    GOAKT_TRY(SSL_CTX* const context, enable_tls(out));
    // The library would trust the authorities of the system besides those in the file.
    if (!tls.ca_file.empty()) SSL_CTX_set_cert_store(context, X509_STORE_new());
    X509_STORE_set_flags(SSL_CTX_get_cert_store(context), X509_V_FLAG_PARTIAL_CHAIN);
    // OpenSSL would wait for the pass phrase of an encrypted key.
    SSL_CTX_set_default_passwd_cb(context, [](char*, int, int, void*) { return -1; });
  }
  const auto is_readable = [](natsStatus status) -> Status {
    if (status == NATS_OK) return {};
    return fail(ErrorCode::invalid_argument, error_of(status).message());
  };
  if (!tls.ca_file.empty())
    GOAKT_CHECK(is_readable(natsOptions_LoadCATrustedCertificates(out, tls.ca_file.c_str())));
  if (!tls.cert_file.empty())
    GOAKT_CHECK(is_readable(
        natsOptions_LoadCertificatesChain(out, tls.cert_file.c_str(), tls.key_file.c_str())));
  if (!tls.server_name.empty())
    GOAKT_CHECK(check(natsOptions_SetExpectedHostname(out, tls.server_name.c_str())));
  if (!tls.verify) GOAKT_CHECK(check(natsOptions_SkipServerVerification(out, true)));
  return {};
}

Result<Handle<natsOptions>> convert(const Options& options) {
  std::vector<const char*> servers;
  for (const std::string& server : options.servers) servers.push_back(server.c_str());
  natsOptions* raw = nullptr;
  GOAKT_CHECK(check(natsOptions_Create(&raw)));
  Handle<natsOptions> handle(raw);
  const std::int64_t timeout = std::max<std::int64_t>(options.server_timeout.count(), 1);
  for (const natsStatus status :
       {natsOptions_SetServers(raw, servers.data(), static_cast<int>(servers.size())),
        natsOptions_SetName(raw, options.client_name.c_str()), natsOptions_SetTimeout(raw, timeout),
        natsOptions_SetAllowReconnect(raw, false),
        natsOptions_SetErrorHandler(raw, ignore_error, nullptr),
        // Detects within half a minute that a server has vanished without closing the connection.
        natsOptions_SetPingInterval(raw, 10'000), natsOptions_SetMaxPingsOut(raw, 2)})
    GOAKT_CHECK(check(status));
  GOAKT_CHECK(set_credentials(raw, options));
  GOAKT_CHECK(set_tls(raw, options));
  return handle;
}

// Returns the options for the addresses of one server, whose certificate must still have its name.
// The library would look the name up without a timeout, and again for each attempt.
Result<Options> with_addresses_of(const std::string& server, Options options, Duration timeout) {
  const HostPort named = *address_of(server);
  const std::atomic<bool> is_cancelled = false;
  auto addresses = net::resolve_server(named.host, named.port, timeout, is_cancelled);
  if (!addresses) return unexpected(std::move(addresses).error().while_doing("NATS"));
  const std::string scheme = has_tls_scheme(options) ? "tls://" : "nats://";
  options.servers.clear();
  for (const net::Endpoint& address : *addresses)
    options.servers.push_back(scheme + address.to_string());
  if (options.tls.server_name.empty() && !net::Endpoint::parse(named.host, named.port))
    options.tls.server_name = named.host;
  return options;
}

// The timeout of the library covers neither TLS nor the names of further servers that it learns of
// from one that rejects the client, so it gets a thread that can be left behind.
Result<Handle<natsConnection>> connect_to_any(const Options& options) {
  const auto connected = std::make_shared<Completion<Handle<natsConnection>>>();
  net::AbandonablePool pool(1);
  pool.submit([options, connected] {
    connected->finish([&]() -> Result<Handle<natsConnection>> {
      GOAKT_TRY(const Handle<natsOptions> converted, convert(options));
      natsConnection* connection = nullptr;
      GOAKT_CHECK(check(natsConnection_Connect(&connection, converted.get())));
      return Handle<natsConnection>(connection);
    }());
  });
  // It applies the timeout once to the TCP connection, and once to the handshake.
  const std::int64_t addresses = std::ssize(options.servers);
  if (!connected->wait_for(2 * addresses * (options.server_timeout + http::kBriefConnect)))
    return fail(ErrorCode::unreachable, "NATS: no server has accepted the connection in time");
  pool.finish();
  return connected->wait();
}

// cnats 3.4 reports success if it cannot write the PING, which happens until its reader thread has
// reported the loss of the connection. Only the last error of this thread shows that.
natsStatus ping_server(natsConnection* connection, Duration timeout) {
  // The public API cannot clear the last error, so it is replaced by one that no write has.
  const natsStatus marker = natsConnection_FlushTimeout(nullptr, 1);
  const natsStatus status =
      natsConnection_FlushTimeout(connection, std::max<std::int64_t>(timeout / 1ms, 1));
  if (status != NATS_OK) return status;
  natsStatus last = NATS_OK;
  nats_GetLastError(&last);
  return last == marker || last == NATS_OK ? NATS_OK : NATS_CONNECTION_DISCONNECTED;
}

}  // namespace

struct Subscription::Impl {
  std::function<void(const Message&)> receive;
  natsSubscription* handle = nullptr;
  std::shared_ptr<EndedSubscriptions> ended;
  Mutex mutex;
  CondVar changed;
  bool is_finished GOAKT_GUARDED_BY(mutex) = false;

  static void on_message(natsConnection*, natsSubscription*, natsMsg* raw, void* self) {
    const Handle<natsMsg> owner(raw);
    const char* reply = natsMsg_GetReply(raw);
    const auto size = static_cast<std::size_t>(natsMsg_GetDataLength(raw));
    static_cast<Impl*>(self)->receive({.subject = natsMsg_GetSubject(raw),
                                       .reply_to = reply == nullptr ? "" : reply,
                                       .data = std::string(natsMsg_GetData(raw), size)});
  }

  static void on_finished(void* self) {
    auto& impl = *static_cast<Impl*>(self);
    MutexLock lock(impl.mutex);
    impl.is_finished = true;
    impl.changed.notify_all();
  }

  void end() {
    // Fails if the connection has been closed, which ends the subscription, too.
    natsSubscription_Unsubscribe(handle);
    {
      MutexLock lock(mutex);
      changed.wait(lock, [this]() GOAKT_REQUIRES(mutex) { return is_finished; });
    }
    ended->add(Handle<natsSubscription>(handle));
  }
};

Subscription::Subscription(std::unique_ptr<Impl> impl) : impl_(std::move(impl)) {}

Subscription::Subscription(Subscription&&) noexcept = default;

Subscription& Subscription::operator=(Subscription&& other) noexcept {
  std::swap(impl_, other.impl_);
  return *this;
}

Subscription::~Subscription() {
  if (impl_) impl_->end();
}

Client::Client(std::unique_ptr<Impl> impl) : impl_(std::move(impl)) {}

Client::Client(Client&&) noexcept = default;
Client& Client::operator=(Client&&) noexcept = default;
Client::~Client() = default;

Result<Client> Client::connect(const Options& options, const Options& others) {
  if (options.servers.empty())
    return fail(ErrorCode::invalid_argument, "no address of a NATS server");
  for (const std::string& server : options.servers) GOAKT_CHECK(check_server(server));
  std::vector<std::string> servers = options.servers;
  std::shuffle(servers.begin(), servers.end(), Rng::local());
  http::Failover failover(servers.size(), options.server_timeout);
  const auto attempt = [&](const std::string& server) -> Result<Client> {
    GOAKT_TRY(Options resolved, with_addresses_of(server, options, failover.connect_timeout()));
    resolved.server_timeout = failover.connect_timeout();
    auto impl = std::make_unique<Impl>();
    GOAKT_TRY(impl->connection, connect_to_any(resolved));
    impl->server_name = resolved.tls.server_name;
    return Client(std::move(impl));
  };
  // A server that has rejected the client says more than one that is away.
  const auto is_away = [](const Error& error) {
    return error.is(ErrorCode::unreachable) || error.is(ErrorCode::request_timeout);
  };
  Error failure(ErrorCode::unreachable);
  for (std::size_t turn = 0;; ++turn) {
    Result<Client> client = attempt(servers[turn % servers.size()]);
    if (client) return client;
    const bool has_next = failover.next(is_away(client.error()));
    if (is_away(failure)) failure = std::move(client).error();
    if (!has_next) break;
  }
  if (!others.servers.empty())
    if (auto other = connect(others)) return other;
  return unexpected(std::move(failure));
}

bool Client::is_closed() const {
  return natsConnection_IsClosed(impl_->connection.get());
}

Options Client::other_servers(Options configured) const {
  const std::string scheme = has_tls_scheme(configured) ? "tls://" : "nats://";
  const std::vector<std::string> own = std::exchange(configured.servers, {});
  configured.tls.server_name = impl_->server_name;
  char** urls = nullptr;
  int count = 0;
  if (natsConnection_GetServers(impl_->connection.get(), &urls, &count) != NATS_OK)
    return configured;
  for (int i = 0; i < count; ++i) {
    const auto server = address_of(urls[i]);
    std::free(urls[i]);
    const auto is_same = [&](const std::string& text) { return address_of(text) == server; };
    if (server && std::none_of(own.begin(), own.end(), is_same))
      configured.servers.push_back(scheme + join_host_port(server->host, server->port));
  }
  std::free(urls);
  return configured;
}

Status Client::publish(const std::string& subject, std::string_view data,
                       const std::string& reply_to) {
  const int size = static_cast<int>(std::min<std::size_t>(data.size(), INT32_MAX));
  natsConnection* connection = impl_->connection.get();
  if (reply_to.empty())
    return check(natsConnection_Publish(connection, subject.c_str(), data.data(), size));
  return check(natsConnection_PublishRequest(connection, subject.c_str(), reply_to.c_str(),
                                             data.data(), size));
}

Result<Subscription> Client::subscribe(const std::string& subject,
                                       std::function<void(const Message&)> receive) {
  auto impl = std::make_unique<Subscription::Impl>();
  impl->receive = std::move(receive);
  impl->ended = impl_->ended;
  GOAKT_CHECK(
      check(natsConnection_Subscribe(&impl->handle, impl_->connection.get(), subject.c_str(),
                                     Subscription::Impl::on_message, impl.get())));
  const natsStatus status =
      natsSubscription_SetOnCompleteCB(impl->handle, Subscription::Impl::on_finished, impl.get());
  if (status != NATS_OK) {
    // The connection has just been closed. There is no notification when a running call ends, so
    // what it uses is never freed.
    natsSubscription_Destroy(impl.release()->handle);
    return unexpected(error_of(status));
  }
  natsSubscription_SetPendingLimits(impl->handle, kMaxPendingMessages, kMaxPendingBytes);
  return Subscription(std::move(impl));
}

Status Client::flush(Duration timeout) {
  natsConnection* connection = impl_->connection.get();
  GOAKT_CHECK(check(impl_->ended->destroy_after([&] { return ping_server(connection, timeout); })));
  return check_permissions();
}

Status Client::check_permissions() const {
  const char* text = nullptr;
  if (natsConnection_GetLastError(impl_->connection.get(), &text) == NATS_NOT_PERMITTED)
    return fail(ErrorCode::permission_denied, std::string("NATS: ") + text);
  return {};
}

std::string Client::make_inbox() {
  natsInbox* inbox = nullptr;
  std::string text;
  if (natsInbox_Create(&inbox) == NATS_OK) text = inbox;
  natsInbox_Destroy(inbox);
  return text;
}

Options options_from_settings(const config::Settings& settings) {
  return {.servers = settings.get(config::kNatsServers),
          .username = settings.get(config::kNatsUsername),
          .password = settings.get(config::kNatsPassword),
          .token = settings.get(config::kNatsToken),
          .credentials_file = settings.get(config::kNatsCredentials),
          .tls = {.ca_file = settings.get(config::kNatsTlsCa),
                  .cert_file = settings.get(config::kNatsTlsCert),
                  .key_file = settings.get(config::kNatsTlsKey)}};
}

}  // namespace goakt::nats
