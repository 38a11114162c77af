#include "goakt/server/admin/resources/stream_pump.h"

#include "goakt/base/random.h"
#include "goakt/server/common/live_body.h"

#include <chrono>
#include <memory>
#include <utility>

namespace goakt::admin {

namespace {

constexpr std::size_t kStreamBatchBytes = 256 << 10;
constexpr std::chrono::milliseconds kPauseForSlowClient{5};
constexpr std::chrono::seconds kParkedStreamTimeout{30};

// An open stream. The task of its next turn owns it, so it ends when the thread stops.
struct PumpedStream {
  LiveBody body;
  StreamPump::Source source;
  Executor executor;
};

void pump_stream(const std::shared_ptr<PumpedStream>& stream) {
  LiveBody& body = stream->body;
  StreamBatch batch{body.format()};
  const Duration pause = body.has_room() ? stream->source(batch) : kPauseForSlowClient;
  // The source goes before the end is sent, because the client may trace the actor again at once.
  if (batch.end) stream->source = nullptr;
  // An empty batch is put as well, so that the body notices a revoked credential.
  body.put(std::make_shared<const std::string>(std::move(batch.text)), {});
  if (batch.end) body.end(*batch.end);
  if (body.is_open()) stream->executor(pause, [stream] { pump_stream(stream); });
}

}  // namespace

void StreamBatch::put(const Json& object, std::string_view id, std::string_view type) {
  ObjectWriter::encode(text, format, object.dump(), id, type);
}

void StreamBatch::put_gap(std::uint64_t missed) {
  if (missed != 0) put(Json{{"type", "gap"}, {"missed", missed}}, {}, "gap");
}

bool StreamBatch::has_room() const {
  return !end && text.size() < kStreamBatchBytes;
}

HandlerResult StreamPump::respond(const Request& request, Source source,
                                  const std::function<void(ObjectWriter&)>& preface) {
  auto writer = ObjectWriter::open(request, streams_);
  if (!writer && writer.error().code() == Problem::too_many_streams)
    return problem(std::move(writer).error().with_hint("admin.max-streams sets the limit"));
  if (!writer) return problem(std::move(writer).error());
  if (preface) preface(*writer);
  if (request.is_relayed) {
    static_cast<void>(writer->take_place());
    return park(request, [first = writer->take_preceding(),
                          source = std::move(source)](StreamBatch& batch) mutable {
      batch.text = std::exchange(first, {});
      return source(batch);
    });
  }
  // The first turn runs at once, so that the client gets it even with the shortest `maxAge`.
  auto begin = [source = std::move(source), turns = executor()](LiveBody body) mutable {
    pump_stream(std::make_shared<PumpedStream>(
        PumpedStream{std::move(body), std::exchange(source, nullptr), turns}));
  };
  return LiveBody::respond(*std::move(writer), std::move(begin));
}

Executor StreamPump::executor() {
  std::call_once(has_thread_, [this] { thread_.emplace("goakt-follow", ThreadRole::shared); });
  return thread_->executor();
}

HandlerResult StreamPump::park(const Request& request, Source source) {
  Quota::Share place = streams_.take(Claimant::of(request));
  if (!place)
    return problem(ProblemDetails(Problem::too_many_streams, "too many streams are open")
                       .with_hint("admin.max-streams sets the limit"));
  const std::string id = std::to_string(Rng::entropy()) + std::to_string(Rng::entropy());
  {
    MutexLock lock(mutex_);
    parked_.emplace(id, Parked{std::move(source), std::move(place)});
  }
  drop_if_idle(id);
  Response response = json_response(Json().set("stream", id));
  response.content_type = kParkedType;
  return response;
}

std::optional<StreamBatch> StreamPump::poll(const std::string& id, ObjectWriter::Format format) {
  MutexLock lock(mutex_);
  const auto found = parked_.find(id);
  if (found == parked_.end()) return std::nullopt;
  found->second.was_polled = true;
  StreamBatch batch{format};
  found->second.source(batch);
  if (batch.end) parked_.erase(found);
  return batch;
}

void StreamPump::drop(const std::string& id) {
  MutexLock lock(mutex_);
  parked_.erase(id);
}

void StreamPump::drop_if_idle(const std::string& id) {
  MutexLock lock(mutex_);
  const auto found = parked_.find(id);
  if (found == parked_.end()) return;
  if (std::exchange(found->second.was_polled, false))
    executor()(kParkedStreamTimeout, [this, id] { drop_if_idle(id); });
  else
    parked_.erase(found);
}

}  // namespace goakt::admin
