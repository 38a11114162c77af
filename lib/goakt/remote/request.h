#pragma once

#include "goakt/base/clock.h"
#include "goakt/base/export.h"
#include "goakt/base/result.h"
#include "goakt/net/bytes.h"
#include "goakt/net/endpoint.h"
#include "goakt/remote/wire/metadata.h"
#include "goakt/remote/wire/remote_error.h"

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

namespace google::protobuf {
class MessageLite;
}

namespace goakt::remote {

struct TellSource;

// A remoting request from another node, as it is passed to its handler. Its string views are valid
// until the handler returns.
struct Request {
  std::string_view body;
  wire::Metadata metadata;
  std::optional<TimePoint> deadline;  // on this node's clock
  net::Endpoint peer = {};            // the other end of the connection
  // The peer has identified itself as a goaktd, so the response need not be GoAkt's.
  bool is_from_goaktd = false;
  // Null unless the request has arrived on a goaktd's connection of tells.
  const TellSource* source = nullptr;
};

// The interface through which the response to one remoting request is written to the connection on
// which the request arrived. Request handlers use it indirectly, through a Responder. Call either
// write() or abort(), exactly once. Thread-safe.
class ResponseWriter {
 public:
  ResponseWriter() = default;
  ResponseWriter(const ResponseWriter&) = delete;
  ResponseWriter& operator=(const ResponseWriter&) = delete;
  virtual ~ResponseWriter() = default;

  virtual void write(net::Bytes frame) = 0;
  // Closes the connection after the responses to earlier requests have been written.
  virtual void abort() = 0;

  // Returns true if the peer has given up the request, and counts it as failed.
  virtual bool is_abandoned() const { return false; }
};

// A handle through which a handler responds to one request from another node, at once or later,
// from any thread. Only the first response has an effect. If the handle is destroyed without a
// response, the connection is closed, as GoAkt does when a handler panics.
class GOAKT_INTERNAL_API Responder {
 public:
  explicit Responder(std::shared_ptr<ResponseWriter> writer) : writer_(std::move(writer)) {}

  Responder(Responder&&) noexcept = default;
  Responder& operator=(Responder&&) = delete;
  ~Responder();

  void send(const google::protobuf::MessageLite& message);
  void send(net::Bytes frame);
  // Responds with an error; the connection stays open.
  void fail(const wire::RemoteError& error);
  // Closes the connection without a response, because the request is malformed.
  void abort();

  // See ResponseWriter::is_abandoned.
  bool is_abandoned() const { return writer_ && writer_->is_abandoned(); }

 private:
  std::shared_ptr<ResponseWriter> writer_;
};

using Handler = std::function<void(const Request& request, Responder responder)>;

// The table of the handlers for remoting requests, keyed by the full protobuf name of the request
// type. If a request has no handler, its connection is closed. Set all handlers before the first
// connection is accepted, because all connections then read the table without a lock.
class GOAKT_INTERNAL_API Handlers {
 public:
  // Replaces an earlier handler of the type. A feature replaces the handler that reports it as
  // unsupported in this way.
  void set(std::string_view type_name, Handler handler);
  // Returns null if there is no handler for the type.
  const Handler* find(std::string_view type_name) const;

 private:
  std::map<std::string, Handler, std::less<>> by_type_;
};

}  // namespace goakt::remote
