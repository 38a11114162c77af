#pragma once

#include "goakt/base/export.h"

#include <cstddef>
#include <cstdint>
#include <string_view>
#include <vector>

// The bounds of the queues and tables that have no counter of their own, each with its effect:
// work is `refused`, work is `delayed`, or old or dispensable data is `evicted`. Only the first
// raises an alert. Each needs a row in docs/reference/limits.md, which scripts/check verifies.
// clang-format off
#define GOAKT_LIMITS(X) \
  X(threads, delayed) \
  X(dead_letters, evicted) \
  X(dead_letter_receivers, evicted) \
  X(subscriber_events, evicted) \
  X(backlog_memory, refused) \
  X(call_wait, refused) \
  X(open_asks, refused) \
  X(router_messages, refused) \
  X(forwarders, evicted) \
  X(awaited_children, refused) \
  X(unused_handles, evicted) \
  X(kept_handles, refused) \
  X(handles, refused) \
  X(active_grains, evicted) \
  X(busy_grains, refused) \
  X(grain_memory, evicted) \
  X(grain_activations, refused) \
  X(grain_messages, refused) \
  X(grain_lookups, delayed) \
  X(grain_trails, evicted) \
  X(publication_ids, evicted) \
  X(topic_tail, evicted) \
  X(replicator_messages, evicted) \
  X(stream_ends, refused) \
  X(go_stream_backlog, refused) \
  X(flow_workers, refused) \
  X(data_keys, refused) \
  X(data_deletions, evicted) \
  X(data_value_size, refused) \
  X(data_syncs, refused) \
  X(flow_searches, refused) \
  X(unconfirmed_steps, delayed) \
  X(transaction_size, delayed) \
  X(reply_waiters, evicted) \
  X(isolated_retries, delayed) \
  X(waiting_queries, refused) \
  X(wake_ups, delayed) \
  X(outbox_messages, delayed) \
  X(waiting_activities, delayed) \
  X(waiting_failures, evicted) \
  X(event_notifications, delayed) \
  X(listed_reminders, evicted) \
  X(tells_for_node, refused) \
  X(tell_backlogs, refused) \
  X(parked_tells, refused) \
  X(requests_after_tells, refused) \
  X(requests_for_link, refused) \
  X(unwritten_messages, refused) \
  X(large_transfers, refused) \
  X(open_requests, refused) \
  X(requests_pool, refused) \
  X(placement_pool, refused) \
  X(system_messages, refused) \
  X(system_senders, evicted) \
  X(remote_watches, refused) \
  X(endpoints, refused) \
  X(inbound_connections, refused) \
  X(tls_sessions, evicted) \
  X(go_grain_tells, refused) \
  X(name_cache, evicted) \
  X(name_lookups, refused) \
  X(ended_sessions, evicted) \
  X(actor_queries, delayed) \
  X(name_messages, refused) \
  X(held_messages, refused) \
  X(record_size, refused) \
  X(known_singletons, refused) \
  X(singleton_reporters, evicted) \
  X(leaving_go_nodes, evicted) \
  X(crash_notes, evicted) \
  X(discovered_addresses, evicted) \
  X(discovery_lookups, delayed) \
  X(join_attempts, delayed) \
  X(node_lookups, delayed) \
  X(datacenter_endpoints, evicted) \
  X(member_states, refused) \
  X(departed_names, evicted) \
  X(voters, refused) \
  X(asked_names, refused) \
  X(link_reports, refused) \
  X(link_checks, refused) \
  X(failed_members, evicted) \
  X(gossip_packets, refused) \
  X(etcd_requests, refused) \
  X(map_size, refused) \
  X(map_former_members, evicted) \
  X(map_connections, refused) \
  X(map_open_requests, delayed) \
  X(map_incomplete_requests, refused) \
  X(map_subscriptions, refused) \
  X(map_key_requests, refused) \
  X(map_calls, refused) \
  X(outgoing_requests, refused) \
  X(host_lookups, delayed) \
  X(host_names, evicted) \
  X(http_connections, refused) \
  X(http_incomplete_requests, refused) \
  X(http_stream_backlog, refused) \
  X(http_probes, refused) \
  X(api_requests, refused) \
  X(api_calls, refused) \
  X(api_waits, refused) \
  X(abandoned_waits, delayed) \
  X(user_requests, refused) \
  X(user_budget, refused) \
  X(verified_tokens, evicted) \
  X(awaited_keys, refused) \
  X(api_large_bodies, refused) \
  X(api_queries, refused) \
  X(unverified_webhooks, refused) \
  X(feed_requests, refused) \
  X(api_streams, refused) \
  X(unsent_events, delayed) \
  X(remote_kinds, evicted) \
  X(conversions, refused) \
  X(admin_requests, refused) \
  X(admin_streams, refused) \
  X(stream_polls, refused) \
  X(limited_callers, evicted) \
  X(idempotent_responses, evicted) \
  X(rate_samples, evicted) \
  X(operations, refused) \
  X(event_log, evicted) \
  X(recent_names, evicted) \
  X(recent_log_lines, evicted) \
  X(metric_series, evicted)

// clang-format on

namespace goakt {

// The maximum number of messages that wait while a name is resolved. Their senders no longer wait,
// so a mailbox accepts the same number beyond its capacity.
inline constexpr std::size_t kMaxHeldMessages = 10'000;

enum class Limit : std::uint8_t {
#define GOAKT_LIMIT_NAME(name, effect) name,
  GOAKT_LIMITS(GOAKT_LIMIT_NAME)
#undef GOAKT_LIMIT_NAME
};

// Adds one to goakt_limit_reached_total. The counters belong to the process, so that protocol cores
// need no reference to them; only metrics, findings and tests may read them. Thread-safe.
[[gnu::cold]] GOAKT_INTERNAL_API void count_limit(Limit limit) noexcept;

// Returns `is_reached`, and counts it if it is true.
[[nodiscard]] inline bool at_limit(Limit limit, bool is_reached) noexcept {
  if (is_reached) count_limit(limit);
  return is_reached;
}

GOAKT_INTERNAL_API std::uint64_t times_reached(Limit limit) noexcept;

struct LimitInfo {
  Limit limit;
  std::string_view name;
  std::string_view effect;
};

GOAKT_INTERNAL_API std::vector<LimitInfo> all_limits();

}  // namespace goakt
