#include "discovery/dns/dns_provider.h"

#include "discovery/common/dns_message.h"
#include "goakt/base/formats/big_endian.h"
#include "goakt/base/host_port.h"
#include "goakt/cluster/discovery/cancellation.h"
#include "goakt/config/node_keys.h"
#include "goakt/net/host_names.h"

#include <algorithm>
#include <arpa/inet.h>
#include <array>
#include <chrono>
#include <cstdint>
#include <cstdlib>
#include <cstring>
#include <memory>
#include <netdb.h>
#include <resolv.h>
#include <utility>

namespace goakt::discovery {

namespace {

constexpr int kInternetClass = 1;
// The position of the number of answers in the header of a message.
constexpr std::size_t kAnswerCountAt = 6;
// The error of a query that the name server has answered without a record.
constexpr ErrorCode kNoRecords = ErrorCode::unreachable;

// Makes `server` the only name server of the resolver.
Status use_name_server(struct __res_state& resolver, const std::string& server) {
  const auto endpoint = net::Endpoint::parse(server);
  if (!endpoint)
    return fail(ErrorCode::invalid_argument,
                "the name server \"" + server + "\" is not an IP address with a port");
  // glibc keeps IPv6 servers apart, in memory that res_nclose() frees, and uses such an entry if
  // the one in nsaddr_list has no family.
  for (sockaddr_in6*& entry : resolver._u._ext.nsaddrs) std::free(std::exchange(entry, nullptr));
  resolver.nscount = 1;
  sockaddr_in& v4 = resolver.nsaddr_list[0] = sockaddr_in{};
  if (!endpoint->is_v6()) {
    v4.sin_family = AF_INET;
    v4.sin_port = htons(endpoint->port());
    std::memcpy(&v4.sin_addr, endpoint->bytes().data(), sizeof v4.sin_addr);
    return {};
  }
  auto* const v6 = static_cast<sockaddr_in6*>(std::calloc(1, sizeof(sockaddr_in6)));
  if (v6 == nullptr) return fail(ErrorCode::unreachable, "cannot start the resolver");
  v6->sin6_family = AF_INET6;
  v6->sin6_port = htons(endpoint->port());
  v6->sin6_scope_id = endpoint->scope();
  std::memcpy(&v6->sin6_addr, endpoint->bytes().data(), sizeof v6->sin6_addr);
  resolver._u._ext.nsaddrs[0] = v6;
  return {};
}

// One call of find(), which may consist of many queries.
struct DnsSearch {
  const DnsOptions& options;
  const Cancellation& cancellation;
  TimePoint deadline;

  Duration time_left() const { return deadline - SystemClock::instance().now(); }

  Status check_open() const {
    if (cancellation.is_cancelled()) return fail(ErrorCode::request_canceled);
    if (time_left() > Duration::zero()) return {};
    return fail(ErrorCode::request_timeout,
                "resolve " + options.domain + ": the name server does not respond in time");
  }
};

// Returns the records of that type in the answer. There is at least one.
Result<std::vector<DnsRecord>> query_records(const std::string& name, DnsType type,
                                             const DnsSearch& search) {
  GOAKT_CHECK(search.check_open());
  const std::string& server = search.options.server;

  struct __res_state resolver {};

  if (::res_ninit(&resolver) != 0) return fail(ErrorCode::unreachable, "cannot start the resolver");
  const std::unique_ptr<struct __res_state, void (*)(res_state)> closer(&resolver, ::res_nclose);
  if (!server.empty()) GOAKT_CHECK(use_name_server(resolver, server));
  // A query cannot be interrupted, and the resolver counts in whole seconds.
  const auto seconds_left = std::chrono::ceil<std::chrono::seconds>(search.time_left()).count();
  resolver.retrans =
      static_cast<int>(std::clamp<std::int64_t>(seconds_left, 1, std::max(resolver.retrans, 1)));
  std::array<unsigned char, 64 * 1024> buffer{};
  const int size = ::res_nsearch(&resolver, name.c_str(), kInternetClass, static_cast<int>(type),
                                 buffer.data(), static_cast<int>(buffer.size()));
  if (size < 0) {
    const int reason = resolver.res_h_errno;
    return fail(
        reason == HOST_NOT_FOUND || reason == NO_DATA ? kNoRecords : ErrorCode::connection_lost,
        "resolve " + name + ": " + ::hstrerror(reason));
  }
  auto response = DnsMessage::decode(
      {reinterpret_cast<const char*>(buffer.data()), static_cast<std::size_t>(size)});
  if (!response)
    return fail(ErrorCode::invalid_response,
                "resolve " + name + ": the answer of the name server is unreadable");
  // The sections behind the answer are about name servers.
  std::vector<DnsRecord>& records = response->records;
  records.resize(load_big_endian<std::uint16_t>(reinterpret_cast<const char*>(buffer.data()) +
                                                kAnswerCountAt));
  std::erase_if(records, [&](const DnsRecord& record) { return record.type != type; });
  // A server that does not recurse answers with an alias alone.
  if (records.empty()) return fail(kNoRecords, "resolve " + name + ": " + ::hstrerror(NO_DATA));
  return std::move(records);
}

// Returns the IP addresses of a host according to the chosen name server.
Result<std::vector<std::string>> query_ips(const std::string& host, const DnsSearch& search) {
  std::vector<std::string> ips;
  Status status;
  for (const DnsType type : {DnsType::aaaa, DnsType::a}) {
    if (search.options.ipv6 && type == DnsType::a) continue;
    auto records = query_records(host, type, search);
    if (!records) {
      // The addresses of the other family alone could lack all members. Some servers fail queries
      // for a family that nobody uses, which does no harm.
      const bool is_needed = (type == DnsType::aaaa) == search.options.prefers_ipv6;
      if (records.error().is(ErrorCode::invalid_response) ||
          (is_needed && !records.error().is(kNoRecords)))
        return unexpected(std::move(records).error());
      status = unexpected(std::move(records).error());
      continue;
    }
    for (const DnsRecord& record : *records) ips.push_back(record.ip);
  }
  if (ips.empty() && !status) return unexpected(std::move(status).error());
  return ips;
}

// Returns HOST:PORT of each SRV record. A chosen name server resolves the hosts too, because the
// operating system may not know them.
Result<std::vector<std::string>> find_services(const DnsSearch& search) {
  const DnsOptions& options = search.options;
  GOAKT_TRY(const auto records, query_records(options.domain, DnsType::srv, search));
  std::vector<std::string> addresses;
  for (const DnsRecord& record : records) {
    if (record.target == ".") continue;  // RFC 2782: the service is not available.
    std::vector<std::string> hosts{record.target};
    // The name is complete, and the dot keeps the resolver from trying its search domains first.
    if (!options.server.empty()) hosts = query_ips(record.target + ".", search).value_or(hosts);
    GOAKT_CHECK(search.check_open());
    for (const std::string& host : hosts) addresses.push_back(join_host_port(host, record.port));
  }
  if (addresses.empty())
    return fail(kNoRecords, "resolve " + options.domain + ": the SRV record names no host");
  return addresses;
}

class DnsProvider final : public Provider {
 public:
  explicit DnsProvider(DnsOptions options) : options_(std::move(options)) {}

  std::string_view name() const override { return "dns"; }

  bool publishes() const override { return false; }

  Status publish(Duration) override { return {}; }

  Result<std::vector<std::string>> find(Duration timeout) override {
    const DnsSearch search{options_, cancellation_, SystemClock::instance().now() + timeout};
    if (options_.domain.starts_with('_')) return find_services(search);
    if (!options_.server.empty()) return query_ips(options_.domain, search);
    // The resolver of the operating system has timeouts of its own.
    GOAKT_TRY(const auto endpoints,
              net::resolve_host(options_.domain, 0,
                                options_.ipv6 ? net::AddressFamily::v6 : net::AddressFamily::any));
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

std::unique_ptr<Provider> dns_from_settings(const Self& self, const config::Settings& settings) {
  return make_dns({.domain = settings.get(config::kDiscoveryDnsDomain),
                   .ipv6 = settings.get(config::kDiscoveryDnsIpv6),
                   .server = settings.get(config::kDiscoveryDnsServer),
                   .prefers_ipv6 = has_ipv6_host(self.address)});
}

}  // namespace goakt::discovery
