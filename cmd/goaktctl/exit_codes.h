#pragma once

// The exit codes of goaktctl. Scripts depend on them; `goaktctl help exit-codes` prints this table.
//
// X(enumerator, code, name, meaning)
#define GOAKTCTL_EXIT_CODES(X)                                                                 \
  X(ok, 0, "ok", "success; an empty list is a success")                                        \
  X(failed, 1, "failed", "any other error, including internal errors of the node")             \
  X(usage, 2, "usage", "invalid command line, or a request that the node rejects as invalid")  \
  X(not_found, 3, "not-found", "the named object does not exist")                              \
  X(conflict, 4, "conflict",                                                                   \
    "the object exists already or is in the wrong state, or its kind is not registered")       \
  X(denied, 5, "denied", "authentication failed or permission denied")                         \
  X(not_applied, 6, "not-applied",                                                             \
    "unreachable or overloaded, and nothing was changed; it is safe to retry")                 \
  X(outcome_unknown, 7, "outcome-unknown",                                                     \
    "timed out or lost the connection; a write may have been executed")                        \
  X(wait_timeout, 8, "wait-timeout", "the wait timed out; accepted operations continue")       \
  X(impossible, 9, "impossible", "the awaited state can no longer be reached")                 \
  X(partial, 10, "partial", "some items succeeded, others failed")                             \
  X(unhealthy, 11, "unhealthy", "a check found a problem")                                     \
  X(actor_error, 12, "actor-error",                                                            \
    "the actor replied with an error or has no handler for the message")                       \
  X(unsupported, 13, "unsupported", "the node does not support the request")                   \
  X(differs, 14, "differs", "diff has found a difference")                                     \
  X(rolled_back, 15, "rolled-back", "a roll has failed, and its rollback has succeeded")       \
  X(interrupted, 130, "interrupted", "interrupted by SIGINT; operations on the node continue") \
  X(terminated, 143, "terminated", "terminated by SIGTERM; operations on the node continue")   \
  X(broken_pipe, 141, "broken pipe", "the reader of the output has closed the pipe; ends silently")

namespace goaktctl {

enum Exit : int {

#define GOAKT_X(enumerator, code, name, meaning) enumerator = code,
  GOAKTCTL_EXIT_CODES(GOAKT_X)
#undef GOAKT_X
};

// Returns the more important of two exit codes, for commands that can fail in several ways.
int worse(int a, int b);

}  // namespace goaktctl
