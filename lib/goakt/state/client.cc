#include "goakt/state/client.h"

#include <algorithm>
#include <utility>
#include <vector>

namespace goakt::state {

namespace {

// How long a connection rests after the database has not served it.
constexpr auto kRetryDelay = std::chrono::milliseconds(100);
constexpr unsigned kPollsPerBacklog = 16;
constexpr auto kWarningInterval = std::chrono::seconds(10);

}  // namespace

Client::Client(Options options, Host host)
    : options_(std::move(options)),
      host_(std::move(host)),
      batcher_(options_.timeout),
      free_connections_(options_.connections) {}

Client::~Client() {
  close();
}

void Client::close() {
  options_.pool->close();
}

CallPtr Client::submit(Request request, Call::Done done) {
  auto call = std::make_shared<Call>(std::move(request), std::move(done));
  MutexLock lock(mutex_);
  batcher_.add(call, host_.clock.now());
  dispatch();
  return call;
}

void Client::dispatch() {
  for (; free_connections_ > 0; --free_connections_) {
    auto taken = batcher_.take();
    if (!taken) break;
    const auto batch = std::make_shared<Batch>(std::move(*taken));
    options_.pool->run(
        // It does not refer to the client, so a simulation can let it arrive after a crash.
        [admit = options_.admit, batch](Connection& connection) {
          if (Status admitted = admit ? admit(connection) : Status(); !admitted)
            batch->results = unexpected(std::move(admitted).error());
          else
            batch->execute(connection);
        },
        [this, batch, began = host_.clock.now()] { finish(std::move(*batch), began); });
  }
  waiting_since_ = batcher_.waiting_since().value_or(TimePoint::max());
}

void Client::finish(Batch batch, TimePoint began) {
  const bool was_served = batch.results || is_rejection(batch.results.error());
  std::vector<Batcher::Finished> finished;
  {
    MutexLock lock(mutex_);
    const TimePoint now = host_.clock.now();
    record(batch, now - began);
    finished = batcher_.finish(std::move(batch), now);
    waiting_since_ = batcher_.waiting_since().value_or(TimePoint::max());
  }
  for (auto& [call, result] : finished) {
    if (result) wake_receivers(*call);
    call->done(std::move(result));
  }
  // Afterwards, so that the next batch has the requests that these results cause.
  if (was_served)
    free_connection();
  else
    host_.timers(kRetryDelay, [this] { free_connection(); });
}

void Client::free_connection() {
  MutexLock lock(mutex_);
  ++free_connections_;
  dispatch();
}

void Client::record(const Batch& batch, Duration duration) {
  metrics_.request_ns.record(static_cast<std::uint64_t>(duration.count()));
  if (std::holds_alternative<Save>(batch.calls.front()->request))
    metrics_.batch_size.record(batch.calls.size());
  if (batch.results) {
    last_error_.clear();
    for (const auto& response : *batch.results) {
      if (!response) ++metrics_.conflicts;
      if (response && response->backlog) metrics_.backlog = *response->backlog;
    }
    return;
  }
  last_error_ = batch.results.error().message();
  if (const TimePoint now = host_.clock.now(); now >= next_warning_) {
    next_warning_ = now + kWarningInterval;
    host_.logger.log(LogLevel::warn, "a request to the state store has failed",
                     batch.results.error());
  }
}

void Client::wake_receivers(const Call& call) const {
  const auto* save = std::get_if<Save>(&call.request);
  if (save == nullptr) return;
  std::string_view previous;
  for (const Effect& effect : save->effects)
    if (effect.op == Effect::Op::send && std::exchange(previous, effect.key) != effect.key)
      host_.wake(effect.key);
}

void Client::start_polling() {
  if (!is_polling_.exchange(true)) poll(0);
}

void Client::poll(unsigned number) {
  submit(Poll{.reads_backlog = number % kPollsPerBacklog == 0}, [this, number](
                                                                    Result<Response> response) {
    std::vector<std::string> ids;
    if (response) ids = std::move(response->due_actors);
    const bool has_more = ids.size() >= kMaxPolled;
    std::ranges::sort(ids);
    ids.erase(std::unique(ids.begin(), ids.end()), ids.end());
    for (const std::string& id : ids) host_.wake(id);
    host_.timers(has_more ? Duration::zero() : kPollInterval, [this, number] { poll(number + 1); });
  });
}

bool Client::is_available() const {
  return waiting_since_.load() > host_.clock.now() - options_.timeout;
}

Status Client::health() const {
  if (is_available()) return {};
  MutexLock lock(mutex_);
  return fail(ErrorCode::state_unavailable,
              std::string(error_text(ErrorCode::state_unavailable)) + ": " +
                  (last_error_.empty() ? "the database does not keep up" : last_error_));
}

ClientMetrics Client::metrics() const {
  MutexLock lock(mutex_);
  ClientMetrics metrics = metrics_;
  metrics.pending_bytes = static_cast<std::size_t>(pending_bytes_.load());
  return metrics;
}

}  // namespace goakt::state
