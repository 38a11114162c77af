#pragma once

#include "goakt/base/error_codes.h"

#include <cstddef>
#include <cstdint>
#include <string_view>

namespace goakt {

// The problems that the admin API reports (RFC 9457), with their HTTP status and the exit code of
// goaktctl. Scripts depend on all three values: do not change them.
//
// X(enumerator, code, HTTP status, exit code)
#define GOAKT_PROBLEMS(X)                                     \
  X(internal, "internal", 500, 1)                             \
  X(invalid_argument, "invalid-argument", 400, 2)             \
  X(invalid_message, "invalid-message", 400, 2)               \
  X(sort_needs_scope, "sort-needs-scope", 400, 2)             \
  X(method_not_allowed, "method-not-allowed", 405, 2)         \
  X(body_too_large, "body-too-large", 413, 2)                 \
  X(unsupported_media, "unsupported-media", 415, 2)           \
  X(unauthenticated, "unauthenticated", 401, 5)               \
  X(forbidden, "forbidden", 403, 5)                           \
  X(not_found, "not-found", 404, 3)                           \
  X(actor_not_found, "actor-not-found", 404, 3)               \
  X(node_not_found, "node-not-found", 404, 3)                 \
  X(kind_not_found, "kind-not-found", 404, 3)                 \
  X(type_not_found, "type-not-found", 404, 3)                 \
  X(schedule_not_found, "schedule-not-found", 404, 3)         \
  X(operation_not_found, "operation-not-found", 404, 3)       \
  X(dc_not_found, "dc-not-found", 404, 3)                     \
  X(topic_not_found, "topic-not-found", 404, 3)               \
  X(page_expired, "page-expired", 410, 3)                     \
  X(already_exists, "already-exists", 409, 4)                 \
  X(ambiguous_name, "ambiguous-name", 409, 4)                 \
  X(wrong_state, "wrong-state", 409, 4)                       \
  X(quarantined, "quarantined", 409, 4)                       \
  X(system_actor, "system-actor", 409, 4)                     \
  X(drain_in_progress, "drain-in-progress", 409, 4)           \
  X(relocation_in_progress, "relocation-in-progress", 409, 4) \
  X(singleton_not_movable, "singleton-not-movable", 409, 4)   \
  X(version_mismatch, "version-mismatch", 412, 4)             \
  X(kind_not_registered, "kind-not-registered", 422, 4)       \
  X(invalid_config, "invalid-config", 422, 4)                 \
  X(idempotency_mismatch, "idempotency-mismatch", 422, 4)     \
  X(no_eligible_node, "no-eligible-node", 503, 4)             \
  X(actor_error, "actor-error", 424, 12)                      \
  X(unhandled_message, "unhandled-message", 424, 12)          \
  X(rate_limited, "rate-limited", 429, 6)                     \
  X(too_many_streams, "too-many-streams", 429, 6)             \
  X(mailbox_full, "mailbox-full", 429, 6)                     \
  X(peer_unsupported, "peer-unsupported", 501, 13)            \
  X(not_clustered, "not-clustered", 501, 13)                  \
  X(feature_disabled, "feature-disabled", 501, 13)            \
  X(node_unreachable, "node-unreachable", 502, 6)             \
  X(node_failed, "node-failed", 502, 6)                       \
  X(no_quorum, "no-quorum", 503, 6)                           \
  X(starting, "starting", 503, 6)                             \
  X(stopping, "stopping", 503, 6)                             \
  X(application_not_ready, "application-not-ready", 503, 6)   \
  X(overloaded, "overloaded", 503, 6)                         \
  X(cluster_unavailable, "cluster-unavailable", 503, 6)       \
  X(held_off, "held-off", 503, 6)                             \
  X(ask_timeout, "ask-timeout", 504, 7)                       \
  X(node_timeout, "node-timeout", 504, 7)                     \
  X(state_too_large, "state-too-large", 424, 12)              \
  X(state_unreadable, "state-unreadable", 424, 12)            \
  X(state_conflict, "state-conflict", 503, 6)                 \
  X(state_unavailable, "state-unavailable", 503, 6)           \
  X(index_incomplete, "index-incomplete", 503, 6)             \
  X(state_outcome_unknown, "state-outcome-unknown", 504, 7)

enum class Problem : std::uint8_t {
#define GOAKT_X(name, code, status, exit) name,
  GOAKT_PROBLEMS(GOAKT_X)
#undef GOAKT_X
};

// The `code` of a problem document, for example "actor-not-found".
constexpr std::string_view problem_code(Problem problem) noexcept {
  constexpr std::string_view kCodes[] = {
#define GOAKT_X(name, code, status, exit) code,
      GOAKT_PROBLEMS(GOAKT_X)
#undef GOAKT_X
  };
  return kCodes[static_cast<std::size_t>(problem)];
}

constexpr int http_status(Problem problem) noexcept {
  constexpr int kStatuses[] = {
#define GOAKT_X(name, code, status, exit) status,
      GOAKT_PROBLEMS(GOAKT_X)
#undef GOAKT_X
  };
  return kStatuses[static_cast<std::size_t>(problem)];
}

// The exit code of goaktctl if a command fails with this problem.
constexpr int exit_code(Problem problem) noexcept {
  constexpr int kExitCodes[] = {
#define GOAKT_X(name, code, status, exit) exit,
      GOAKT_PROBLEMS(GOAKT_X)
#undef GOAKT_X
  };
  return kExitCodes[static_cast<std::size_t>(problem)];
}

// The problem that the admin API reports for an error.
constexpr Problem problem_of(ErrorCode code) noexcept {
  constexpr Problem kProblems[] = {
#define GOAKT_X(name, text, problem) Problem::problem,
      GOAKT_ERROR_CODES(GOAKT_X)
#undef GOAKT_X
  };
  return kProblems[static_cast<std::size_t>(code)];
}

}  // namespace goakt
