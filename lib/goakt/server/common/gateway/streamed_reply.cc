#include "goakt/server/common/gateway/streamed_reply.h"

#include "goakt/base/formats/json.h"
#include "goakt/base/text.h"
#include "goakt/remote/stream_refs/refs.h"
#include "goakt/server/common/live_body.h"
#include "goakt/server/common/object_writer.h"
#include "goakt/stream/channel.h"
#include "goakt/stream/runtime/stream_actor.h"
#include "goakt/stream/runtime/wakeup.h"

#include <chrono>
#include <memory>
#include <string>
#include <string_view>
#include <utility>

namespace goakt::server {

namespace {

// A client that loses the connection cannot resume. And a steady but slow one seems to pause for
// long, because a socket becomes writable only after a large part of its buffer has been read.
constexpr std::chrono::minutes kReplyWriteTimeout{5};

// Copies the elements of a streamed reply to the body of an HTTP response. The relay runs in its
// own actor, so a client that stops reading does not block a thread.
class ReplyRelay final : public goakt::internal::StreamJob {
 public:
  ReplyRelay(Stream<Message> elements, LiveBody body, ElementFormat format, Converter converter)
      : elements_(std::move(elements)),
        body_(std::move(body)),
        format_(format),
        converter_(std::move(converter)) {}

  // The body is still open only if the actor has been stopped or could not start.
  ~ReplyRelay() override { body_.end("node-leaving"); }

  Task<Status> run(ReceiveContext& ctx) override {
    Stream<Message> elements = std::move(elements_);
    for (;;) {
      const bool is_ready = elements.poll(ctx);
      if (is_ready && body_.has_room()) {
        const Message* const element = co_await elements.next(ctx);
        if (element == nullptr) co_return end(elements.status());
        if (put_here(*element)) continue;
        GOAKT_CO_CHECK(co_await put_from_elsewhere(*element, ctx));
        continue;
      }
      // It also wakes when the client goes, which an idle stream would otherwise never notice.
      Wakeup wakeup(ctx);
      body_.watch([waker = wakeup.waker()] { waker.wake(); });
      if (!body_.is_open()) co_return Status();
      if (is_ready && body_.has_room()) continue;
      if (!is_ready) elements.notify(wakeup.waker());
      GOAKT_CO_CHECK(co_await wakeup);
    }
  }

 private:
  // Returns false if only a newer member can print the element.
  bool put_here(const Message& element) {
    const std::string_view type = element.type_name();
    const auto refuse = [&] {
      fail_with({Problem::actor_error,
                 "the element " + std::string(type) + " is not a valid protobuf message"});
    };
    if (!is_protobuf(element)) {
      refuse();
    } else if (format_.shape == ElementFormat::Shape::raw) {
      if (const auto bytes = element.serialize())
        body_.put(Json().set("type", type).set("raw", base64_encode(*bytes)).dump());
      else
        refuse();
    } else if (auto json = converter_.print_here(element, format_.style)) {
      put(type, *json);
    } else {
      return false;
    }
    return true;
  }

  Task<Status> put_from_elsewhere(const Message& element, ReceiveContext& ctx) {
    Channel<OrProblem<std::string>> result(1);
    converter_.print_elsewhere(element, format_.style, [result](OrProblem<std::string> json) {
      (void)result.try_push(json);
    });
    Stream<OrProblem<std::string>> results = result.read();
    const OrProblem<std::string>* const json = co_await results.next(ctx);
    if (json == nullptr) co_return results.status();
    if (*json)
      put(element.type_name(), **json);
    else
      fail_with(json->error());
    co_return Status();
  }

  void put(std::string_view type, const std::string& json) {
    body_.put(format_.shape == ElementFormat::Shape::bare ? json : wrapped_json(type, json));
  }

  // The failure of the stream is the client's concern, and none of this actor.
  Status end(const Status& outcome) {
    if (outcome)
      body_.end("completed");
    else
      fail_with(ProblemDetails::from_error(outcome.error()));
    return {};
  }

  void fail_with(const ProblemDetails& failure) { body_.end("failed", &failure); }

  Stream<Message> elements_;  // until run() is called
  LiveBody body_;
  const ElementFormat format_;
  const Converter converter_;
};

}  // namespace

bool has_stream(const Message& reply) {
  return is_streamed_reply(reply) && SourceRef<Message>::from_reply(reply).has_value();
}

void discard_stream(const Message& reply, ActorSystem& system) {
  if (has_stream(reply)) SourceRef<Message>::from_reply(reply)->discard(system);
}

OrProblem<Response> respond_with_stream(const Message& reply, const Request& request,
                                        CallerQuota& streams, ElementFormat format,
                                        Converter converter, ActorSystem& system) {
  auto writer = ObjectWriter::open(request, streams, format.always_events);
  if (!writer) {
    discard_stream(reply, system);
    // Any other status would promise that the message has not been applied.
    return problem(Problem::node_timeout,
                   "the message was handled, but " + writer.error().detail());
  }
  const auto begin = [source = *SourceRef<Message>::from_reply(reply), format, converter,
                      &system](LiveBody body) {
    body.extend_write_timeout(kReplyWriteTimeout);
    auto relay = goakt::internal::StreamActor::spawn(
        system, "",
        std::make_unique<ReplyRelay>(source.read(), std::move(body), format, converter));
    if (relay) relay->release();
  };
  return LiveBody::respond(*std::move(writer), begin);
}

}  // namespace goakt::server
