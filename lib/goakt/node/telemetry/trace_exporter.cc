#include "goakt/node/telemetry/trace_exporter.h"

#include "goakt/base/formats/ipv6_advice.h"
#include "goakt/base/random.h"

#include <algorithm>
#include <chrono>
#include <iterator>
#include <utility>

namespace goakt::telemetry {

namespace {

constexpr std::size_t kMaxBatch = 512;
// The delay of a batch that is not full, and the pause after a failure.
constexpr std::chrono::seconds kExportInterval{1};
// The stop of a node waits for the collector this long, and for the request that is in flight then.
constexpr std::chrono::seconds kExportCloseTimeout{2};
constexpr http::Timeouts kExportTimeouts{std::chrono::seconds(2), std::chrono::seconds(3)};

// The statuses after which OTLP repeats a request.
bool is_retryable_status(int status) {
  return status == 429 || status == 502 || status == 503 || status == 504;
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
  const Outcome outcome = send(batch_);
  if (outcome != Outcome::unavailable)
    (outcome == Outcome::accepted ? exported_ : dropped_) += std::exchange(batch_, {}).size();
  return outcome == Outcome::accepted;
}

TraceExporter::Outcome TraceExporter::send(std::span<const SpanRecord> batch) {
  const auto response = client_.send({.method = "POST",
                                      .target = {},
                                      .headers = options_.headers,
                                      .body = encode_otlp(options_.resource, batch),
                                      .content_type = "application/x-protobuf"});
  if (response && response->status / 100 == 2) {
    if (is_failing_.exchange(false)) options_.log.info("the collector accepts spans again");
    return Outcome::accepted;
  }
  if (!is_failing_.exchange(true))
    options_.log.warn("the collector does not accept spans",
                      {{"collector", options_.collector.to_string()},
                       {"error", response ? "HTTP status " + std::to_string(response->status)
                                          : response.error().message()}});
  return !response || is_retryable_status(response->status) ? Outcome::unavailable
                                                            : Outcome::rejected;
}

}  // namespace goakt::telemetry
