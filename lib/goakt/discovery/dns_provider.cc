#include "goakt/discovery/dns_provider.h"

#include "goakt/base/host_port.h"
#include "goakt/discovery/internal/cancellation.h"
#include "goakt/discovery/internal/dns_message.h"
#include "goakt/discovery/internal/host_names.h"

#include <arpa/inet.h>
#include <array>
#include <memory>
#include <netdb.h>
#include <resolv.h>
#include <utility>

namespace goakt::discovery {

namespace {

constexpr int kInternetClass = 1;

Result<sockaddr_in> name_server_address(const std::string& server) {
  const auto parsed = parse_host_port(server);
  sockaddr_in address{};
  if (!parsed || ::inet_pton(AF_INET, parsed->host.c_str(), &address.sin_addr) != 1)
    return fail(ErrorCode::invalid_argument,
                "the name server \"" + server + "\" is not an IPv4 address with a port");
  address.sin_family = AF_INET;
  address.sin_port = htons(parsed->port);
  return address;
}

// Returns the records of that type. `server`: see DnsOptions.
Result<std::vector<DnsRecord>> query_records(const std::string& name, DnsType type,
                                             const std::string& server) {
  struct __res_state resolver {};

  if (::res_ninit(&resolver) != 0) return fail(ErrorCode::unreachable, "cannot start the resolver");
  const std::unique_ptr<struct __res_state, void (*)(res_state)> closer(&resolver, ::res_nclose);
  if (!server.empty()) {
    GOAKT_TRY(resolver.nsaddr_list[0], name_server_address(server));
    resolver.nscount = 1;
  }
  std::array<unsigned char, 64 * 1024> buffer{};
  const int size = ::res_nsearch(&resolver, name.c_str(), kInternetClass, static_cast<int>(type),
                                 buffer.data(), static_cast<int>(buffer.size()));
  if (size < 0)
    return fail(ErrorCode::unreachable,
                "resolve " + name + ": " + ::hstrerror(resolver.res_h_errno));
  auto response = DnsMessage::decode({reinterpret_cast<const char*>(buffer.data()),
                                      static_cast<std::size_t>(size)})
                      .value_or(DnsMessage());
  std::erase_if(response.records, [&](const DnsRecord& record) { return record.type != type; });
  return std::move(response.records);
}

// Returns the IP addresses of a host according to the chosen name server.
Result<std::vector<std::string>> query_ips(const std::string& host, const DnsOptions& options) {
  std::vector<std::string> ips;
  Status status;
  for (const DnsType type : {DnsType::aaaa, DnsType::a}) {
    if (options.ipv6 && type == DnsType::a) continue;
    auto records = query_records(host, type, options.server);
    if (!records) {
      status = unexpected(std::move(records).error());
      continue;
    }
    // Records with other names than the first are about name servers.
    for (const DnsRecord& record : *records)
      if (record.name == records->front().name) ips.push_back(record.ip);
  }
  if (ips.empty() && !status) return unexpected(std::move(status).error());
  return ips;
}

// Returns HOST:PORT of each SRV record. A chosen name server resolves the hosts too, because the
// operating system may not know them.
Result<std::vector<std::string>> find_services(const DnsOptions& options) {
  GOAKT_TRY(const auto records, query_records(options.domain, DnsType::srv, options.server));
  std::vector<std::string> addresses;
  for (const DnsRecord& record : records) {
    std::vector<std::string> hosts{record.target};
    if (!options.server.empty()) hosts = query_ips(record.target, options).value_or(hosts);
    for (const std::string& host : hosts) addresses.push_back(join_host_port(host, record.port));
  }
  return addresses;
}

class DnsProvider final : public Provider {
 public:
  explicit DnsProvider(DnsOptions options) : options_(std::move(options)) {}

  std::string_view name() const override { return "dns"; }

  bool publishes() const override { return false; }

  Status publish(Duration) override { return {}; }

  // The resolver of the operating system has timeouts of its own.
  Result<std::vector<std::string>> find(Duration) override {
    if (options_.domain.starts_with('_')) return find_services(options_);
    if (!options_.server.empty()) return query_ips(options_.domain, options_);
    GOAKT_TRY(
        const auto endpoints,
        resolve_host(options_.domain, 0, options_.ipv6 ? AddressFamily::v6 : AddressFamily::any));
    std::vector<std::string> addresses;
    for (const net::Endpoint& endpoint : endpoints) addresses.push_back(endpoint.ip());
    return addresses;
  }

  void wait_for_change(Duration timeout) override { cancellation_.sleep(timeout); }

  Status remove(Duration) override { return {}; }

  void cancel() override { cancellation_.cancel(); }

 private:
  const DnsOptions options_;
  Cancellation cancellation_;
};

}  // namespace

std::unique_ptr<Provider> make_dns(DnsOptions options) {
  return std::make_unique<DnsProvider>(std::move(options));
}

}  // namespace goakt::discovery
