#include "goakt/server/admin/console/console.h"

#include "goakt/server/admin/console/files.h"

#include <algorithm>
#include <string>

namespace goakt::admin {

namespace {

// The page loads only these files, connects only to this node, and cannot turn a text into markup.
constexpr std::string_view kContentSecurityPolicy =
    "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; connect-src 'self'; "
    "base-uri 'none'; form-action 'none'; frame-ancestors 'none'; "
    "require-trusted-types-for 'script'; trusted-types 'none'";

std::string_view console_content_type(std::string_view name) {
  if (name.ends_with(".css")) return "text/css; charset=utf-8";
  if (name.ends_with(".html")) return "text/html; charset=utf-8";
  if (name.ends_with(".js")) return "text/javascript; charset=utf-8";
  return name.ends_with(".svg") ? "image/svg+xml" : "application/octet-stream";
}

HandlerResult serve_console_file(const Request& request, std::string_view name) {
  const auto files = console_files();
  const auto file = std::ranges::find(files, name, &EmbeddedFile::name);
  if (file == files.end()) return problem(ProblemDetails::unknown_route(request.path));

  Response response;
  response.content_type = console_content_type(name);
  response.body = file->content;
  response.set_header("Content-Security-Policy", std::string(kContentSecurityPolicy));
  response.set_header("X-Content-Type-Options", "nosniff");
  response.set_header("Cross-Origin-Opener-Policy", "same-origin");
  response.set_header("Cross-Origin-Resource-Policy", "same-origin");
  response.set_header("Referrer-Policy", "same-origin");
  // The names of the files stay the same when the node is upgraded.
  response.set_header("Cache-Control", "no-cache");
  return response;
}

}  // namespace

bool is_console_path(std::string_view path) {
  return path == "/ui" || path.starts_with("/ui/");
}

void add_console_routes(Router& router) {
  router.add("GET", "/ui", Role::none,
             [](const Request& request) { return serve_console_file(request, "index.html"); });
  router.add("GET", "/ui/{file}", Role::none, [](const Request& request) {
    return serve_console_file(request, request.param("file"));
  });
}

}  // namespace goakt::admin
