#include "goakt/server/admin/pipeline/idempotency.h"

#include "goakt/base/formats/percent_encoding.h"
#include "goakt/base/limits.h"
#include "goakt/server/admin/rest.h"
#include "goakt/server/common/auth/tokens.h"

#include <algorithm>
#include <charconv>
#include <optional>

namespace goakt::admin {

namespace {

bool is_valid_key(std::string_view key) {
  return key.size() <= IdempotencyStore::kMaxKeyLength &&
         std::all_of(key.begin(), key.end(), [](char c) { return c > 0x20 && c < 0x7f; });
}

// The time since the first attempt of a repeated request; zero for a first one.
std::optional<Duration> parse_age(std::string_view text) {
  if (text.empty()) return Duration(0);
  std::uint32_t milliseconds = 0;
  const char* const end = text.data() + text.size();
  const auto parsed = std::from_chars(text.data(), end, milliseconds);
  if (parsed.ec != std::errc() || parsed.ptr != end) return std::nullopt;
  return std::chrono::milliseconds(milliseconds);
}

// A hash of everything besides the path that determines what a request does.
std::string request_fingerprint(const Request& request) {
  std::string text = sha256(request.body) + percent_encode(request.header("if-match"));
  // Dry runs are not stored, so that parameter can only state its default.
  for (const auto& [name, value] : request.query)
    if (name != "dryRun") text += '&' + percent_encode(name) + '=' + percent_encode(value);
  return sha256(text);
}

// Temporary failures are not stored, because a retry may succeed.
bool is_final(const Response& response) {
  return response.status < 500 && response.status != 429 && !response.is_stream();
}

}  // namespace

void IdempotencyStore::shrink(TimePoint now) {
  const auto has_ended = [](const Entry& entry) { return !entry.running; };
  while (const auto* const oldest = entries_.oldest(has_ended)) {
    const bool full =
        at_limit(Limit::idempotent_responses, entries_.size() > kEntries || bytes_ > kBytes);
    if (oldest->value.at + kKept > now && !full) return;
    bytes_ -= oldest->value.response.body.size();
    entries_.erase(oldest->key);
  }
}

Response IdempotencyStore::respond(const Request& request, const std::function<Response()>& run) {
  const std::string_view key = request.header("idempotency-key");
  if (key.empty()) return run();
  if (!is_valid_key(key)) {
    return problem_response(
        ProblemDetails(Problem::invalid_argument,
                       "an Idempotency-Key must have at most 128 printable characters"),
        request);
  }
  const auto age = parse_age(request.header("idempotency-age"));
  if (!age)
    return problem_response(ProblemDetails(Problem::invalid_argument,
                                           "Idempotency-Age must be a number of milliseconds"),
                            request);
  std::string full_key = request.caller + '\n' + request.path + '\n';
  full_key += key;
  std::string fingerprint = request_fingerprint(request);
  Entry* mine = nullptr;  // shrink() leaves it alone while it is running
  {
    MutexLock lock(mutex_);
    const TimePoint now = clock_.now();
    shrink(now);
    if (const Entry* const known = entries_.peek(full_key)) {
      const Entry& entry = *known;
      if (entry.fingerprint != fingerprint) {
        return problem_response(
            ProblemDetails(Problem::idempotency_mismatch,
                           "this Idempotency-Key was used with another query, body or If-Match"),
            request);
      }
      Response again =
          entry.running
              ? problem_response(ProblemDetails(Problem::wrong_state,
                                                "the first request with this key is still running")
                                     .with_retry_after("1"),
                                 request)
              : entry.response;
      if (!entry.running) again.set_header("Idempotency-Replayed", "true");
      return again;
    }
    if (*age > now - begin_) {
      return problem_response(
          ProblemDetails(Problem::node_timeout,
                         "the node has restarted since this request was sent first; it may or may "
                         "not have been executed before"),
          request);
    }
    mine = &entries_.insert(full_key, {std::move(fingerprint), now, true, {}});
  }
  Response response = run();
  MutexLock lock(mutex_);
  mine->running = false;
  if (is_final(response)) {
    mine->response = response;
    bytes_ += response.body.size();
    shrink(clock_.now());
  } else {
    entries_.erase(full_key);
  }
  return response;
}

}  // namespace goakt::admin
