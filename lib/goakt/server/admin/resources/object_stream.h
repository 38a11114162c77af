#pragma once

#include "goakt/base/formats/json.h"
#include "goakt/server/admin/admin_metrics.h"
#include "goakt/server/admin/rest.h"
#include "goakt/server/common/object_writer.h"

#include <memory>
#include <string>
#include <string_view>
#include <utility>

namespace goakt::admin {

// A body of objects, as ObjectWriter writes them, that a worker thread waits for.
class ObjectStream : public BodyStream {
 public:
  Chunk next() final {
    const bool continues = poll();
    Chunk chunk = writer_.take();
    chunk.end = chunk.end || !continues;
    return chunk;
  }

  std::string closing_text() final { return writer_.take_last(); }

 protected:
  // Waits up to a second for new objects and passes them to put(). Returns false to end the stream.
  virtual bool poll() = 0;

  // As those of ObjectWriter. Only poll() may call them.
  void put(const Json& object, std::string_view id = {}, std::string_view type = {}) {
    writer_.put(object.dump(), id, type);
  }

  void put_heartbeat(std::string_view id = {}) { writer_.put_heartbeat(id); }

 private:
  template <class S, class... Args>
  friend HandlerResult open_stream(const Request& request, AdminMetrics& admin_metrics,
                                   Args&&... args);

  ObjectWriter writer_;
};

// Responds with a stream of class S, constructed from `args`. Problems: those of ObjectWriter.
template <class S, class... Args>
HandlerResult open_stream(const Request& request, AdminMetrics& admin_metrics, Args&&... args) {
  auto writer = ObjectWriter::open(request, admin_metrics.streams);
  if (!writer && writer.error().code() == Problem::too_many_streams)
    return problem(std::move(writer).error().with_hint("admin.max-streams sets the limit"));
  if (!writer) return problem(std::move(writer).error());
  auto stream = std::make_shared<S>(std::forward<Args>(args)...);
  Response response;
  response.content_type = writer->content_type();
  stream->writer_ = *std::move(writer);
  response.stream = std::move(stream);
  return response;
}

}  // namespace goakt::admin
