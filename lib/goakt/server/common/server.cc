#include "goakt/server/common/server.h"

#include "goakt/base/host_port.h"
#include "goakt/base/uuid.h"
#include "goakt/server/common/auth/authenticator.h"
#include "goakt/server/common/auth/cors.h"
#include "goakt/server/common/problem_response.h"
#include "goakt/server/common/query.h"
#include "goakt/server/common/router.h"

#include <algorithm>

namespace goakt::server {

namespace {

// A token can list hundreds of groups, and an authenticating proxy passes on its cookies as well.
constexpr std::size_t kHeadWithJwt = 32 << 10;

constexpr std::string_view kHeadersRead[] = {
    "accept",       "authorization", "idempotency-age", "idempotency-key",
    "if-match",     "if-none-match", "last-event-id",   "request-timeout",
    "content-type", "traceparent",   "tracestate"};

// The beginnings of the names of headers that proxies, tunnels and CDNs add.
constexpr std::string_view kProxyHeaders[] = {
    "forwarded",   "via",      "x-forwarded", "x-real-ip",        "x-client-ip",
    "x-original-", "x-envoy-", "cdn-loop",    "cf-connecting-ip", "true-client-ip"};

bool is_proxy_header(std::string_view name) {
  return std::ranges::any_of(kProxyHeaders,
                             [name](std::string_view known) { return name.starts_with(known); });
}

void read_headers(std::string_view fields, Request& request) {
  while (!fields.empty()) {
    const std::string_view line = fields.substr(0, fields.find('\n'));
    fields.remove_prefix(std::min(line.size() + 1, fields.size()));
    const std::string_view name = line.substr(0, line.find(':'));
    if (std::ranges::find(kHeadersRead, name) != std::end(kHeadersRead))
      request.headers.emplace(name, line.substr(name.size() + 1));
    else if (is_proxy_header(name))
      request.listener = ListenerKind::proxy;
  }
}

http::server::Response to_httpd(Response& response, Request& request) {
  http::server::Response out{.status = response.status};
  // They are moved, because the client's next request may need them at once.
  if (request.place) out.shares.push_back(std::move(request.place));
  if (response.place) out.shares.push_back(std::move(response.place));
  if (!response.content_type.empty()) out.add_header("Content-Type", response.content_type);
  out.add_header("X-Request-Id", request.request_id);
  // A proxy does not know that a query has a token (RFC 6750, section 2.3). Streams have no-store.
  if (request.identity && request.is_safe() && !response.is_stream())
    out.add_header("Cache-Control", "private");
  if (!request.allowed_origin.empty()) add_cors_headers(request.allowed_origin, out);
  // These come last, because a client can make some of them too long for the head.
  for (const auto& [name, value] : response.headers) out.add_header(name, value);
  if (!response.is_stream()) out.body = std::move(response.body);
  return out;
}

ProblemDetails problem_of_invalid(const http::server::InvalidRequest& invalid,
                                  const HttpServer::Options& options) {
  if (invalid.status == 400)
    return {Problem::invalid_argument, "invalid HTTP request: " + invalid.reason};
  if (invalid.status != 413)
    return {Problem::invalid_argument, "the head of the request is larger than " +
                                           std::to_string(options.limits.head) + " bytes"};
  return ProblemDetails(Problem::body_too_large,
                        "the body is larger than " + std::to_string(invalid.max_body) + " bytes")
      .with_hint(options.body_hint);
}

}  // namespace

void send_response(Response response, Request& request, http::server::Responder& responder) {
  if (response.subscribe) return response.subscribe(responder.stream(to_httpd(response, request)));
  responder.send(to_httpd(response, request));
}

void HttpServer::Options::limit_bytes(std::size_t bytes) {
  max_request_bytes = bytes;
  limits.unfinished = std::max(bytes, 2 * limits.body);
}

HttpServer::HttpServer(ListenerKind kind, Options options, Handle handle)
    : kind_(kind),
      options_(std::move(options)),
      handle_(std::move(handle)),
      pool_(options_.threads, options_.max_requests, options_.max_request_bytes) {}

Result<std::unique_ptr<HttpServer>> HttpServer::start(net::ServerSocket socket, Options options,
                                                      Handle handle) {
  const Authenticator* const authenticator = options.authenticator;
  const bool accepts_jwts = authenticator != nullptr && authenticator->issuer() != nullptr;
  if (accepts_jwts) options.limits.head = std::max(options.limits.head, kHeadWithJwt);
  http::server::ServerOptions served{
      .reactor = options.reactor, .limits = options.limits, .tls = options.tls};
  const ListenerKind kind = socket.is_unix()                   ? ListenerKind::socket
                            : is_loopback(socket.local().ip()) ? ListenerKind::loopback
                                                               : ListenerKind::network;
  std::unique_ptr<HttpServer> self(new HttpServer(kind, std::move(options), std::move(handle)));
  served.reject = std::bind_front(&HttpServer::reject, self.get());
  if (accepts_jwts) {
    served.is_costly = [self = self.get(), authenticator](const http::server::Request& head) {
      return authenticator->has_new_token(self->request_of(head));
    };
    served.postpone = [self = self.get(), authenticator](const http::server::Request& head,
                                                         std::function<void()> resume) {
      return authenticator->await_key(self->request_of(head), std::move(resume));
    };
  }
  const auto admit = [self = self.get()](const http::server::Request& head) {
    return self->admit(head);
  };
  GOAKT_TRY(self->server_,
            http::server::Server::start(std::move(socket), std::move(served), admit));
  return self;
}

HttpServer::~HttpServer() {
  stop();
}

void HttpServer::stop() {
  if (server_) server_->stop();
  pool_.finish();
}

http::server::Server::Admission HttpServer::admit(const http::server::Request& head) {
  Request request = request_of(head);
  std::optional<Response> refusal = options_.admit ? options_.admit(head, request) : std::nullopt;
  if (refusal) {
    log_problem(options_.log, request, *refusal);
    return tl::unexpected<http::server::Response>(to_httpd(*refusal, request));
  }
  const std::size_t max_body = request.max_body;
  const bool is_anonymous = request.route != nullptr && request.route->role == Role::none;
  auto handler = [this, request = std::move(request)](http::server::Request&& received,
                                                      http::server::Responder responder) mutable {
    request.body = std::move(received.body);
    if (const Route* const route = request.route; route != nullptr && route->start)
      return route->start(std::move(request), std::move(responder));
    auto permit = pool_.admit(request);
    if (!permit) {
      Response busy = problem_response(permit.error(), request);
      if (options_.on_overload) options_.on_overload(request, busy);
      return respond(std::move(busy), request, responder);
    }
    permit->workers->submit([this, admitted = std::move(request), responder = std::move(responder),
                             place = std::move(permit->place)]() mutable {
      Response response = guarded_response(handle_, admitted);
      place.reset();  // First, because the client's next request may need it.
      respond(std::move(response), admitted, responder);
    });
  };
  return http::server::Server::Admitted{std::move(handler), max_body, is_anonymous};
}

http::server::Response HttpServer::reject(const http::server::InvalidRequest& invalid) const {
  Request request;
  request.request_id = make_ulid();
  if (options_.allowed_origin) request.allowed_origin = options_.allowed_origin(invalid);
  Response response = problem_response(problem_of_invalid(invalid, options_), request);
  response.status = invalid.status;
  log_problem(options_.log, request, response);
  return to_httpd(response, request);
}

void HttpServer::respond(Response response, Request& request,
                         http::server::Responder& responder) const {
  log_problem(options_.log, request, response);
  send_response(std::move(response), request, responder);
}

Request HttpServer::request_of(const http::server::Request& received) const {
  Request request;
  request.method = received.method;
  request.path = received.path();
  add_query(received.query(), request);
  request.peer = received.peer;
  if (!received.certificate.empty()) {
    request.certificate_expiry = received.certificate_expiry;
    // A connection can outlast the certificate with which it was opened.
    if (SystemClock::instance().wall() < request.certificate_expiry)
      request.certificate = received.certificate;
  }
  request.role = options_.role;
  request.request_id = received.header("x-request-id").substr(0, 128);
  if (request.request_id.empty()) request.request_id = make_ulid();
  // Unless it is told otherwise, nginx adds no header, but uses HTTP/1.0.
  request.listener = received.is_http_1_0 ? ListenerKind::proxy : kind_;
  read_headers(received.fields, request);
  return request;
}

}  // namespace goakt::server
