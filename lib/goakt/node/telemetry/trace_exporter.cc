#include "goakt/node/telemetry/trace_exporter.h"

#include "goakt/base/backoff.h"
#include "goakt/base/formats/ipv6_advice.h"
#include "goakt/base/random.h"
#include "goakt/net/http/client/retry_after.h"

#include <algorithm>
#include <chrono>
#include <iterator>
#include <utility>

namespace goakt::telemetry {

namespace {

constexpr std::size_t kMaxBatch = 512;
// The delay of a batch that is not full.
constexpr std::chrono::seconds kExportInterval{1};
constexpr Backoff kExportBackoff{std::chrono::milliseconds(500), std::chrono::seconds(30)};
// A wrong Retry-After must not end the export for good.
constexpr std::chrono::seconds kMaxExportPause{3'600};
constexpr std::size_t kMaxExportResponse = 4 << 20;
// The stop of a node waits for the collector this long, and for the request that is in flight then.
constexpr std::chrono::seconds kExportCloseTimeout{2};
constexpr http::Timeouts kExportTimeouts{std::chrono::seconds(2), std::chrono::seconds(3)};

// The statuses after which OTLP repeats a request.
bool is_retryable_status(int status) {
  return status == 429 || status == 502 || status == 503 || status == 504;
}

// Some services accept spans with JSON or plain text, but a web page comes from no collector.
std::optional<PartialSuccess> read_export_response(std::string_view type, std::string_view body) {
  if (type.starts_with("application/x-protobuf")) return decode_otlp_response(body);
  if (type.starts_with("text/html") && !body.empty()) return std::nullopt;
  return PartialSuccess();
}

std::string describe_export_failure(const http::Response& response) {
  std::string text = "HTTP status " + std::to_string(response.status);
  if (!response.header("Content-Type").starts_with("application/x-protobuf")) return text;
  const std::string reason = decode_otlp_failure(response.body);
  return reason.empty() ? text : text + ": " + reason;
}

}  // namespace

Result<http::Address> parse_collector_url(std::string_view url) {
  constexpr std::string_view kPath = "/v1/traces";
  auto collector = http::Address::parse(url);
  if (!collector || collector->is_unix())
    return fail(ErrorCode::invalid_argument,
                with_ipv6_advice("must be a URL such as http://127.0.0.1:4318", url));
  if (collector->path.ends_with('/')) collector->path.pop_back();
  if (!collector->path.ends_with(kPath)) collector->path += kPath;
  return collector;
}

TraceExporter::TraceExporter(Options options)
    : options_(std::move(options)),
      client_(options_.collector, kExportTimeouts, options_.tls, options_.proxy) {
  thread_.repeat([this] { return export_periodically(); }, kExportInterval);
}

TraceExporter::~TraceExporter() {
  close();
}

bool TraceExporter::should_sample() noexcept {
  return static_cast<double>(Rng::local()() >> 11) * 0x1p-53 < sample_ratio_;
}

void TraceExporter::record(SpanRecord span) noexcept {
  MutexLock lock(mutex_);
  if (is_closed_ || queue_.size() == kMaxQueued) return static_cast<void>(++dropped_);
  queue_.push_back(std::move(span));
  if (queue_.size() == kMaxBatch && !is_failing_) thread_.wake();
}

void TraceExporter::close() {
  {
    MutexLock lock(mutex_);
    if (std::exchange(is_closed_, true)) return;
  }
  thread_.stop();
  if (has_failed_while_closing_) return;
  const TimePoint end = SystemClock::instance().now() + kExportCloseTimeout;
  while (export_batch() && SystemClock::instance().now() < end) {
  }
}

Duration TraceExporter::export_periodically() {
  // A full batch can end a pause early.
  if (const TimePoint now = SystemClock::instance().now(); now < next_attempt_)
    return next_attempt_ - now;
  const bool is_accepted = export_batch();
  MutexLock lock(mutex_);
  has_failed_while_closing_ = is_closed_ && is_failing_;
  return is_accepted && queue_.size() >= kMaxBatch ? Duration::zero() : Duration(kExportInterval);
}

bool TraceExporter::export_batch() {
  {
    MutexLock lock(mutex_);
    for (; batch_.size() < kMaxBatch && !queue_.empty(); queue_.pop_front())
      batch_.push_back(std::move(queue_.front()));
  }
  if (batch_.empty()) return false;
  std::string body;
  const auto response = client_.stream(
      {.method = "POST",
       .target = {},
       .headers = options_.headers,
       .body = encode_otlp(options_.resource, batch_),
       .content_type = "application/x-protobuf"},
      [&](std::string_view part) { return body.append(part).size() <= kMaxExportResponse; });
  const TimePoint now = SystemClock::instance().now();
  if (!response || is_retryable_status(response->status)) {
    report_failure(response ? describe_export_failure(*response) : response.error().message());
    std::chrono::seconds requested{0};
    if (response)
      requested = http::requested_pause(std::string(response->header("Retry-After")),
                                        std::string(response->header("Date")));
    const Duration backoff = kExportBackoff.jittered(failed_attempts_++, Rng::local());
    next_attempt_ =
        now + (requested.count() > 0 ? Duration(std::min(requested, kMaxExportPause)) : backoff);
    return false;
  }
  const bool is_success = response->status / 100 == 2;
  const auto partial = read_export_response(response->header("Content-Type"), body);
  if (!is_success || !partial) {
    report_failure(is_success ? "the response is not that of an OTLP collector"
                              : describe_export_failure(*response));
    finish_batch(batch_.size());
    return false;
  }
  if (is_failing_.exchange(false)) options_.log.info("the collector accepts spans again");
  if (partial->rejected_spans > 0 && now >= next_rejection_warning_) {
    next_rejection_warning_ = now + std::chrono::minutes(1);
    options_.log.warn("the collector has rejected some spans",
                      {{"collector", options_.collector.to_string()}, {"error", partial->message}});
  }
  finish_batch(std::min<std::uint64_t>(partial->rejected_spans, batch_.size()));
  return true;
}

void TraceExporter::finish_batch(std::uint64_t rejected) {
  dropped_ += rejected;
  exported_ += batch_.size() - rejected;
  batch_.clear();
  failed_attempts_ = 0;
}

void TraceExporter::report_failure(const std::string& error) {
  if (!is_failing_.exchange(true))
    options_.log.warn("the collector does not accept spans",
                      {{"collector", options_.collector.to_string()}, {"error", error}});
}

}  // namespace goakt::telemetry
