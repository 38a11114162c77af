#include "goakt/cluster/datacenter/member_directory.h"

#include "goakt/base/async/completion.h"
#include "goakt/base/async/strand.h"
#include "goakt/base/limits.h"
#include "goakt/base/random.h"
#include "goakt/cluster/timing.h"
#include "goakt/remote/peer_client.h"
#include "goakt/remote/wire/member_requests.h"

#include <algorithm>
#include <atomic>

namespace goakt::datacenter {

namespace {

using cluster::ForeignMember;
using cluster::MemberStatus;
using controlplane::Record;

constexpr std::size_t kMaxPreferredMembers = 256;

// Returns the endpoints that a node may contact.
std::vector<HostPort> usable_endpoints(const std::vector<std::string>& endpoints) {
  std::vector<HostPort> nodes;
  for (const std::string& endpoint : endpoints) {
    if (at_limit(Limit::datacenter_endpoints, nodes.size() == controlplane::kMaxUsedEndpoints))
      break;
    if (auto node = parse_host_port(endpoint)) nodes.push_back(*std::move(node));
  }
  return nodes;
}

ForeignMember foreign_member_at(const HostPort& node, const Record& record) {
  return {record.datacenter.name, record.datacenter.label(controlplane::kSystemLabel), node};
}

// Returns the end of the message that no member responds.
std::string endpoint_problem(const HostPort& node, const Error& error) {
  return "; " + join_host_port(node.host, node.port) + ": " + error.message();
}

Result<MemberStatus> status_in(const Result<std::string>& response, const std::string& id) {
  if (!response) return unexpected(response.error().clone());
  auto status = MemberStatus::decode(*response);
  if (status && status->datacenter == id) return *std::move(status);
  return fail(ErrorCode::invalid_response, "it is still starting, or belongs to another cluster");
}

// Turns the errors that are not the response of the datacenter into unreachable.
Result<SearchResult> lookup_result(const HostPort& node, Result<Address> found) {
  if (found) return SearchResult{node, *std::move(found)};
  const Error& error = found.error();
  if (error.is(ErrorCode::address_not_found)) return SearchResult{node};
  if (error.is(ErrorCode::datacenter_record_not_found))
    return fail(ErrorCode::unreachable, "it belongs to another cluster");
  if (error.is(ErrorCode::remoting_disabled))
    return fail(ErrorCode::unreachable, "it is starting or stopping");
  // It cannot read the names of its cluster, for example on the losing side of a split.
  if (error.is(ErrorCode::remote_send_failure))
    return fail(ErrorCode::unreachable,
                error.hint().empty() ? error.message() : std::string(error.hint()));
  if (error.is(ErrorCode::connection_lost) || error.is(ErrorCode::request_timeout) ||
      error.is(ErrorCode::invalid_response))
    return fail(ErrorCode::unreachable, error.message());
  return unexpected(std::move(found).error());
}

// For how long an endpoint may be silent before the next one is asked, too.
struct HedgeDelays {
  Duration first;
  Duration later;
};

constexpr HedgeDelays kLookupDelays{std::chrono::milliseconds(300), std::chrono::milliseconds(300)};
// The order is always the same, so members that drop packets must not use up the time of the
// others.
constexpr HedgeDelays kPreferredDelays{std::chrono::seconds(1), Duration::zero()};

// Sends a request to the members of a datacenter, in order, until one of them responds. If a member
// is slow, the next one is asked concurrently (a hedged request). The callbacks of the pending
// requests keep this object alive. Thread-safe.
class MemberSearch : public std::enable_shared_from_this<MemberSearch> {
 public:
  MemberSearch(std::weak_ptr<remote::Client> client, std::string id,
               const std::vector<std::string>& endpoints, MemberDirectory::Probe probe,
               HedgeDelays delays, Duration timeout, Callback<SearchResult> done)
      : client_(std::move(client)),
        id_(std::move(id)),
        nodes_(usable_endpoints(endpoints)),
        probe_(std::move(probe)),
        delays_(delays),
        deadline_(time_after(SystemClock::instance().now(), timeout)),
        outcome_(std::move(done)) {}

  void start() { nodes_.empty() ? give_up({}) : ask(0); }

 private:
  Duration time_left() const { return deadline_ - SystemClock::instance().now(); }

  // Does nothing if that endpoint has been asked already.
  void ask(std::size_t index) {
    if (index == nodes_.size() || outcome_.is_done() ||
        !next_.compare_exchange_strong(index, index + 1))
      return;
    const Duration left = std::max<Duration>(time_left(), std::chrono::milliseconds(1));
    probe_(nodes_[index], left,
           std::bind_front(&MemberSearch::on_result, shared_from_this(), nodes_[index]));
    const auto client = client_.lock();
    if (!client || index + 1 == nodes_.size()) return;
    const auto hedge = [weak = weak_from_this(), index] {
      if (const auto self = weak.lock()) self->ask(index + 1);
    };
    const Duration delay = index == 0 ? delays_.first : delays_.later;
    client->runtime().tasks().after(std::min(delay, left / 2), hedge);
  }

  void on_result(const HostPort& node, Result<SearchResult> result) {
    if (result || !result.error().is(ErrorCode::unreachable))
      outcome_.finish(std::move(result));
    else if (++failures_ == nodes_.size() || time_left() <= Duration::zero())
      give_up(endpoint_problem(node, result.error()));
    else
      ask(next_);
  }

  void give_up(const std::string& problem) {
    outcome_.finish(
        fail(ErrorCode::unreachable, "no member of the datacenter " + id_ + " responds" + problem));
  }

  const std::weak_ptr<remote::Client> client_;  // for its timers
  const std::string id_;
  const std::vector<HostPort> nodes_;
  const MemberDirectory::Probe probe_;
  const HedgeDelays delays_;
  const TimePoint deadline_;
  Completion<SearchResult> outcome_;
  std::atomic<std::size_t> next_{0};
  std::atomic<std::size_t> failures_{0};
};

}  // namespace

void MemberDirectory::find_actor(const Record& datacenter, std::string actor, Duration timeout,
                                 Callback<SearchResult> done,
                                 const std::shared_ptr<remote::Client>& via) const {
  const auto look_up = [sender = via ? std::weak_ptr(via) : client_,
                        request = wire::FindActor{std::move(actor), datacenter.id}](
                           const HostPort& node, Duration left, Callback<SearchResult> reply) {
    const auto client = sender.lock();
    if (!client) return reply(fail(ErrorCode::system_shutting_down));
    client->call(node, request, left).then([node, reply](Result<Address> found) {
      reply(lookup_result(node, std::move(found)));
    });
  };
  std::vector<std::string> endpoints = datacenter.endpoints;
  std::shuffle(endpoints.begin(), endpoints.end(), Rng::local());
  std::make_shared<MemberSearch>(client_, datacenter.id, endpoints, look_up, kLookupDelays, timeout,
                                 std::move(done))
      ->start();
}

Result<HostPort> MemberDirectory::find_preferred(const Record& datacenter, Probe probe,
                                                 Duration timeout) {
  std::vector<std::string> endpoints = datacenter.endpoints;
  MutexLock lock(mutex_);
  if (preferred_.size() >= kMaxPreferredMembers) preferred_.clear();
  const auto last = std::ranges::find(endpoints, preferred_[datacenter.id]);
  lock.unlock();
  std::rotate(endpoints.begin(), last, endpoints.end());
  const auto search = [&](Callback<SearchResult> done) {
    std::make_shared<MemberSearch>(client_, datacenter.id, endpoints, std::move(probe),
                                   kPreferredDelays, timeout, std::move(done))
        ->start();
  };
  GOAKT_TRY(const SearchResult found, block_on_call<SearchResult>(search));
  lock.lock();
  preferred_[datacenter.id] = join_host_port(found.endpoint.host, found.endpoint.port);
  return found.endpoint;
}

coro::Task<Result<std::vector<MemberStatus>>> MemberDirectory::query(Record datacenter) const {
  const auto client = client_.lock();
  if (!client) co_return fail(ErrorCode::system_shutting_down);
  const std::vector<HostPort> nodes = usable_endpoints(datacenter.endpoints);
  std::vector<coro::Pending<Result<std::string>>> answers;
  for (const HostPort& node : nodes)
    answers.push_back(client->call(node, wire::ExchangeStatus(), cluster::kProbeTimeout)
                          .on(coro::Strand::current()));
  std::vector<MemberStatus> members;
  std::string problem;
  for (std::size_t i = 0; i < nodes.size(); ++i) {
    auto& answer = answers[i];
    const Result<std::string> response = co_await answer;
    if (auto status = status_in(response, datacenter.id))
      members.emplace_back(*std::move(status)).id = foreign_member_at(nodes[i], datacenter).id();
    else
      problem = endpoint_problem(nodes[i], status.error());
  }
  if (members.empty())
    co_return fail(ErrorCode::unreachable,
                   "no member of " + datacenter.datacenter.name + " responds" + problem);
  co_return std::move(members);
}

void MemberDirectory::refresh(const std::vector<Record>& datacenters, Duration interval) {
  const TimePoint now = SystemClock::instance().now();
  std::vector<std::pair<HostPort, std::string>> due;  // with the id of the datacenter
  MutexLock lock(mutex_);
  auto earlier = std::exchange(entries_, {});
  for (const Record& record : datacenters) {
    for (const HostPort& node : usable_endpoints(record.endpoints)) {
      const std::string endpoint = join_host_port(node.host, node.port);
      if (entries_.contains(endpoint)) continue;
      Entry& entry = entries_[endpoint] = std::move(earlier[endpoint]);
      entry.member = foreign_member_at(node, record);
      entry.hash = std::hash<std::string>()(endpoint);
      if (entry.is_being_asked || entry.asked_at > now - interval) continue;
      entry.is_being_asked = true;
      entry.asked_at = now;
      due.emplace_back(node, record.id);
    }
  }
  lock.unlock();
  const auto client = client_.lock();
  if (!client) return;
  // This node sends no status of its own, because it is no member there.
  for (const auto& asked : due)
    client->call(asked.first, wire::ExchangeStatus(), timeout_)
        .then([self = shared_from_this(), asked](const Result<std::string>& response) {
          self->on_status(asked.first, status_in(response, asked.second));
        });
}

void MemberDirectory::on_status(const HostPort& node, Result<MemberStatus> status) {
  const std::string endpoint = join_host_port(node.host, node.port);
  MutexLock lock(mutex_);
  const auto found = entries_.find(endpoint);
  if (found == entries_.end()) return;
  Entry& entry = found->second;
  entry.is_being_asked = false;
  entry.valid_until = entry.asked_at + kValidity;
  const bool has_gone_silent =
      entry.status && !status && status.error().is(ErrorCode::request_timeout);
  entry.status = status ? std::optional(*std::move(status)) : std::nullopt;
  lock.unlock();
  // A machine that fails does not reset its connections, so callers would wait for their timeouts.
  if (const auto client = has_gone_silent ? client_.lock() : nullptr)
    client->fail_open_calls(
        node, Error(ErrorCode::connection_lost, "the node " + endpoint + " does not respond"));
}

std::optional<ForeignMember> MemberDirectory::choose(std::size_t key, const Rank& rank) const {
  const TimePoint now = SystemClock::instance().now();
  std::pair<int, std::uint64_t> best_score;
  const Entry* best = nullptr;
  MutexLock lock(mutex_);
  for (const auto& [endpoint, entry] : entries_) {
    if (!entry.status || now >= entry.valid_until) continue;
    // Rendezvous hashing: when a member comes or goes, only its own keys move.
    const std::pair score(rank(entry.member.datacenter, *entry.status), Rng(key ^ entry.hash)());
    if (score.first == 0 || score <= best_score) continue;
    best_score = score;
    best = &entry;
  }
  return best != nullptr ? std::optional(best->member) : std::nullopt;
}

std::vector<storage::Marks> MemberDirectory::marks() const {
  std::vector<storage::Marks> all;
  MutexLock lock(mutex_);
  for (const auto& [endpoint, entry] : entries_)
    if (entry.status) all.push_back(entry.status->marks);
  return all;
}

}  // namespace goakt::datacenter
