#include "command.h"
#include "exit_codes.h"
#include "goakt/base/formats/plain_text.h"
#include "goakt/base/text.h"
#include "node_flag.h"
#include "output/text.h"
#include "requests/read_argument.h"
#include "session.h"

#include <algorithm>
#include <memory>

namespace goaktctl {

namespace {

struct ApiOptions {
  std::string method, path, data;
  std::vector<std::string> headers;

  // If there is only one argument, it is the path.
  std::string http_method() const {
    return !path.empty() ? goakt::upper_case(method) : data.empty() ? "GET" : "POST";
  }

  bool is_read() const { return http_method() == "GET" || http_method() == "HEAD"; }
};

bool is_about_self(std::string target) {
  std::ranges::replace(target, '?', '&');
  target += '&';
  return target.starts_with("/v1/nodes/self/") || target.starts_with("/v1/nodes/self&") ||
         target.find("&node=self&") != std::string::npos;
}

int call_api(Session& session, const ApiOptions& o) {
  goakt::admin::Call call;
  call.method = o.http_method();
  call.target = o.path.empty() ? o.method : o.path;
  if (!call.target.starts_with('/'))
    return session.usage("path " + in_quotes(call.target) +
                         " must start with a slash, for example /v1/actors");
  for (const char c : call.target)
    if (static_cast<unsigned char>(c) <= 0x20 || c == 0x7F)
      return session.usage(
          "the path contains spaces or control characters; use percent-encoding, for example %20");
  if (!o.data.empty()) {
    // A body may be binary, such as a descriptor set.
    auto body = o.data == "-"             ? read_input(o.data)
                : o.data.starts_with('@') ? read_input(o.data.substr(1))
                                          : goakt::Result<std::string>(o.data);
    if (!body) return session.usage(body.error().message());
    // The node would execute the request with its defaults.
    if (goakt::trimmed(goakt::without_byte_order_mark(*body)).empty())
      return session.usage("--data: the body is empty");
    call.body = std::move(*body);
    call.content_type =
        call.method == "PATCH" ? "application/merge-patch+json" : "application/json";
  }
  for (const std::string& header : o.headers) {
    if (goakt::upper_case(header).starts_with("AUTHORIZATION"))
      if (const auto exit = session.refuse_exposed_token()) return *exit;
    const auto colon = header.find(':');
    if (colon == std::string::npos || header.find_first_of("\r\n") != std::string::npos)
      return session.usage("--header must have the form NAME: VALUE");
    const auto value = header.find_first_not_of(' ', colon + 1);
    call.headers.push_back(
        {header.substr(0, colon), value == std::string::npos ? "" : header.substr(value)});
  }
  if (call.target.starts_with("/v1/nodes/") || call.target.find("node=") != std::string::npos ||
      call.target.find("nodes=") != std::string::npos)
    if (const auto exit = session.refuse_node("with a path that names a node")) return *exit;
  if (!o.is_read() && is_about_self(call.target))
    if (const auto exit = require_local_endpoint(session)) return *exit;
  call.target = session.with_node(call.target);
  auto answer = session.client().call(std::move(call));
  if (!answer) return session.report(answer.error());
  if (!o.is_read())
    if (const auto planned = session.print_plan(*answer)) return *planned;
  const auto document = Json::parse(answer->body);
  // The response is printed unchanged, unless the user chose a format.
  if (session.out().is_table() || !document)
    session.out().verbatim(answer->body +
                           (answer->body.empty() || answer->body.ends_with('\n') ? "" : "\n"));
  else
    session.out().document(*document);
  return Exit::ok;
}

}  // namespace

std::vector<Command> api_commands() {
  auto o = std::make_shared<ApiOptions>();
  return {{
      .noun = "api",
      .summary = "Send a request to the admin API with the endpoint and credentials of the context",
      .http = "METHOD PATH",
      .examples = {"goaktctl api /v1/actors?limit=5",
                   "goaktctl api POST /v1/actors -d '{\"name\":\"a\",\"kind\":\"demo.echo\"}'",
                   "goaktctl api DELETE /v1/actors/a"},
      .flags = {{"METHOD", &o->method, "HTTP method; may be omitted for GET, and for POST with -d",
                 true, "GET|POST|PUT|PATCH|DELETE"},
                {"PATH", &o->path, "path and query, percent-encoded"},
                {"-d,--data", &o->data, "request body: JSON, @FILE, or - for stdin", false,
                 "@file"},
                {"--header", &o->headers, "additional header NAME: VALUE; repeatable"}},
      .run = [o](Session& session) -> int { return call_api(session, *o); },
      .exits = {Exit::not_found, Exit::conflict},
      .prints = Prints::document,
      .adjust = [o](Uses& uses) { uses.makes_changes = !o->is_read(); },
  }};
}

}  // namespace goaktctl
