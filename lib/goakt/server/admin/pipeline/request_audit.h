#pragma once

#include "goakt/base/async/rate_limit.h"
#include "goakt/base/clock.h"
#include "goakt/server/admin/rest.h"

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <span>
#include <string>

namespace goakt::telemetry {
class AuditLog;
}

namespace goakt::admin {

// Writes entries about admin requests to the audit log. Entries about refused requests are limited
// in rate and size, because anybody can send such requests and could flood the log. Thread-safe.
class RequestAudit {
 public:
  // Per second, with bursts of twice as many. Callers without a role share one such limit, and each
  // other caller has its own, so that anonymous callers cannot hide the refusals of known callers.
  static constexpr double kRefusalRate = 5;
  // The bytes of each text in the entry of a refusal.
  static constexpr std::size_t kMaxRefusalText = 256;

  // The data for one audit entry: an admin request, the status of its response, and its duration.
  struct Entry {
    const Request& request;
    int status;
    Duration took;
    std::string node;  // the name of this node
  };

  // A request that was part of a batch.
  struct Batched {
    const Request* request;
    int status;
  };

  // `suppressed` counts the refusals that get no entry. All arguments must outlive this object.
  RequestAudit(const telemetry::AuditLog& log, std::atomic<std::uint64_t>& suppressed,
               const Clock& clock);
  ~RequestAudit();

  // Always writes the whole entry.
  void record(const Entry& entry) const;
  // Names each of the requests of one batch, many on one line. The batch has an entry of its own.
  void record_batch(std::span<const Batched> requests) const;
  // Writes the entry if the rate permits. The number of those that were suppressed is written
  // before the next refusal, or by the destructor.
  void record_refusal(const Entry& entry);

 private:
  void write(const Entry& entry, std::size_t max_text) const;
  void report_suppressed();

  const telemetry::AuditLog& log_;
  std::atomic<std::uint64_t>& suppressed_;
  std::atomic<std::uint64_t> unreported_ = 0;
  RateLimit refusals_;
};

}  // namespace goakt::admin
