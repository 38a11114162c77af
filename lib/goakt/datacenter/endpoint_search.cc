#include "goakt/datacenter/endpoint_search.h"

#include "goakt/base/random.h"
#include "goakt/remoting/client.h"
#include "goakt/remoting/peer.h"

#include <algorithm>
#include <utility>

namespace goakt::datacenter {

namespace {

// Returns why the endpoint cannot be used, or nothing if the error is the datacenter's response.
std::optional<std::string> connection_problem(const Error& error) {
  if (error.is(ErrorCode::datacenter_record_not_found)) return "it belongs to another cluster";
  if (error.is(ErrorCode::remoting_disabled)) return "it is starting or stopping";
  // It cannot read the names of its cluster, for example on the losing side of a split.
  if (error.is(ErrorCode::remote_send_failure))
    return error.hint().empty() ? error.message() : std::string(error.hint());
  if (error.is(ErrorCode::unreachable) || error.is(ErrorCode::connection_lost) ||
      error.is(ErrorCode::request_timeout) || error.is(ErrorCode::invalid_response))
    return error.message();
  return std::nullopt;
}

struct EndpointSearch {
  std::weak_ptr<remoting::Client> client;
  // Has the endpoints that are still to be tried.
  controlplane::Record datacenter;
  std::string actor;
  TimePoint deadline;
  std::function<void(Result<SearchResult>)> done;
};

void ask_next(const std::shared_ptr<EndpointSearch>& search, const std::string& last_problem) {
  const auto client = search->client.lock();
  if (!client) return search->done(fail(ErrorCode::system_shutting_down));
  auto& endpoints = search->datacenter.endpoints;
  const Duration left = search->deadline - SystemClock::instance().now();
  if (endpoints.empty() || left <= Duration::zero())
    return search->done(
        fail(ErrorCode::unreachable,
             "no member of the datacenter " + search->datacenter.id + " responds" + last_problem));
  const HostPort endpoint = parse_host_port(endpoints.back()).value_or(HostPort());
  endpoints.pop_back();
  // A member that is silent must leave time for the others.
  const remoting::Peer peer(*client, endpoint.host, endpoint.port,
                            endpoints.empty() ? left : left / 2);
  peer.find_in(search->datacenter.id, search->actor, [search, endpoint](Result<Address> found) {
    if (found) return search->done(SearchResult{endpoint, *std::move(found)});
    if (found.error().is(ErrorCode::address_not_found))
      return search->done(SearchResult{endpoint, std::nullopt});
    const auto problem = connection_problem(found.error());
    if (!problem) return search->done(unexpected(std::move(found).error()));
    ask_next(search, "; " + join_host_port(endpoint.host, endpoint.port) + ": " + *problem);
  });
}

}  // namespace

void search_endpoints(std::weak_ptr<remoting::Client> client, controlplane::Record datacenter,
                      std::string actor, Duration timeout,
                      std::function<void(Result<SearchResult>)> done) {
  // Limits the connections, and the depth of the calls, that one record can cause.
  constexpr std::size_t kMaxAttempts = 32;
  std::shuffle(datacenter.endpoints.begin(), datacenter.endpoints.end(), Rng::local());
  if (datacenter.endpoints.size() > kMaxAttempts) datacenter.endpoints.resize(kMaxAttempts);
  ask_next(std::make_shared<EndpointSearch>(
               EndpointSearch{std::move(client), std::move(datacenter), std::move(actor),
                              SystemClock::instance().now() + timeout, std::move(done)}),
           {});
}

}  // namespace goakt::datacenter
