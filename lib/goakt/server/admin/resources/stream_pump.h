#pragma once

#include "goakt/base/async/task_thread.h"
#include "goakt/base/formats/json.h"
#include "goakt/base/mutex.h"
#include "goakt/server/admin/rest.h"
#include "goakt/server/common/object_writer.h"

#include <cstdint>
#include <functional>
#include <map>
#include <mutex>
#include <optional>
#include <string>
#include <string_view>

namespace goakt::admin {

// A batch of JSON objects that will be sent to the client of a streaming response. Each such
// response has a function that produces its objects (StreamPump::Source). That function receives a
// batch in each call, and adds the new objects to it.
struct StreamBatch {
  // See ObjectWriter::encode.
  void put(const Json& object, std::string_view id = {}, std::string_view type = {});
  // Tells the client that it has missed that many objects, unless the number is 0.
  void put_gap(std::uint64_t missed);
  // Returns false if the stream ends, or if further objects should wait for the next turn.
  bool has_room() const;

  ObjectWriter::Format format;
  std::string text = {};
  // If set, the stream ends after this batch. It is the reason for LiveBody::end().
  std::optional<std::string> end = {};
};

// Serves the streaming responses of the admin API, with which clients follow events, log lines,
// dead letters, topics, traces and operations. One thread serves all streams. It polls the source
// of a stream for new objects whenever the client's connection can take more. Polling means that
// the writers of those sources, which are often actors, do the same work however many clients
// follow them. Thread-safe.
class StreamPump {
 public:
  // Adds what is new to the batch, and returns the pause before the next call. It must not wait.
  // What it refers to must outlive the pump.
  using Source = std::function<Duration(StreamBatch&)>;

  explicit StreamPump(CallerQuota& streams) : streams_(streams) {}

  // Returns a response whose body has what `preface` writes, followed by the objects of the source.
  // Both are parked for a request from another datacenter. Problems: those of ObjectWriter::open().
  HandlerResult respond(const Request& request, Source source,
                        const std::function<void(ObjectWriter&)>& preface = {});

  // -- Streams whose clients are connected to another member: see forwarding/stream_relay.h.

  static constexpr std::string_view kParkedType = "application/vnd.goakt.parked-stream+json";

  // Keeps the source until it ends, or until it has not been polled for half a minute. Responds
  // with {"stream": ID}; the id cannot be guessed. Problem: too_many_streams.
  HandlerResult park(const Request& request, Source source);
  // Returns the next batch of a parked source, or nothing if that has ended.
  std::optional<StreamBatch> poll(const std::string& id, ObjectWriter::Format format);
  void drop(const std::string& id);

 private:
  struct Parked {
    Source source;
    Quota::Share place;
    bool was_polled = true;  // since the last call of drop_if_idle()
  };

  Executor executor();
  void drop_if_idle(const std::string& id);

  CallerQuota& streams_;
  Mutex mutex_;
  std::map<std::string, Parked> parked_ GOAKT_GUARDED_BY(mutex_);
  std::once_flag has_thread_;
  std::optional<TaskThread> thread_;
};

}  // namespace goakt::admin
