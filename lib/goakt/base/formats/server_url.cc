#include "goakt/base/formats/server_url.h"

#include "goakt/base/host_port.h"
#include "goakt/base/text.h"

#include <boost/url/parse.hpp>
#include <boost/url/url_view.hpp>

#include <algorithm>
#include <optional>
#include <utility>

namespace goakt {

namespace {

tl::unexpected<Error> not_a_server(std::string why) {
  return fail(ErrorCode::invalid_argument, std::move(why));
}

bool is_plain_host(std::string_view host) {
  return std::ranges::all_of(
      host, [](char c) { return is_letter_or_digit(c) || c == '-' || c == '.' || c == '_'; });
}

// Boost.URL 1.81 refuses two kinds of valid hosts. This escapes the first digit of a name, which
// may begin like an IPv4 address (10.0.0.4.nip.io), and removes and returns an IPv6 address's zone.
std::string adapt_host(std::string& url, std::size_t host) {
  if (is_digit(url[host])) url.insert(host, "%3");
  const std::size_t begin = url.find_first_of("%]", host);
  const std::size_t end = url.find(']', host);
  if (url[host] != '[' || end == std::string::npos) return {};
  std::string zone = url.substr(begin, end - begin);
  url.erase(begin, end - begin);
  return zone;
}

}  // namespace

Result<ServerUrl> ServerUrl::parse(std::string_view text, std::string_view default_scheme) {
  std::string full(text);
  if (text.find("://") == std::string_view::npos) {
    if (default_scheme.empty() || !parse_host_port(text))
      return not_a_server(ipv6_advice(text).value_or(
          default_scheme.empty() ? "it needs a scheme" : "it needs a scheme or a port"));
    full.insert(0, std::string(default_scheme).append("://"));
  }
  const std::string zone = adapt_host(full, full.find("://") + 3);
  const auto parsed = boost::urls::parse_uri(full);
  // Version 1.81 takes whatever follows a host and a port for a path, even without a slash.
  if (!parsed || parsed->has_fragment() ||
      (!parsed->encoded_path().empty() && !parsed->encoded_path().starts_with('/')))
    return not_a_server(ipv6_advice(text).value_or(
        "it needs a host and a port from 1 to 65535, and spaces, #, brackets and other special "
        "characters must be percent-encoded"));
  if (parsed->has_userinfo()) return not_a_server("it must not contain credentials");

  // The library's port_number() would turn 99999 into 34463.
  std::string_view port = "0";
  if (parsed->has_port()) port = std::string_view(parsed->port().data(), parsed->port().size());
  const std::string host = parsed->host();
  const bool is_v6 = parsed->host_type() == boost::urls::host_type::ipv6;
  const std::optional<HostPort> at = parse_host_port(host + ":" + std::string(port));
  if (!at || (parsed->has_port() && at->port == 0))
    return not_a_server("it needs a host and a port from 1 to 65535");
  if (!is_v6 && !is_plain_host(host)) return not_a_server("invalid host");
  if (!zone.empty() && (zone.size() == 1 || !is_plain_host(zone.substr(1))))
    return not_a_server("invalid host");
  const std::string_view path = parsed->encoded_path();
  const std::string_view query = parsed->encoded_query();
  return ServerUrl{.scheme = lower_case(parsed->scheme()),
                   .host = at->host + zone,
                   .port = at->port,
                   .path = std::string(path),
                   .query = std::string(query)};
}

}  // namespace goakt
