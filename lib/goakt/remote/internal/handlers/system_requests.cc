#include "goakt/actor/ports/watch_losses.h"
#include "goakt/base/limits.h"
#include "goakt/base/mutex.h"
#include "goakt/base/random.h"
#include "goakt/remote/internal/system_messages.h"
#include "goakt/remote/internal/typed_handlers.h"
#include "goakt/remote/wire/batch.h"
#include "goakt/remote/wire/frame.h"
#include "goakt/remote/wire/sentinel.h"

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <internal/goaktd.pb.h>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <variant>

// The receiving side of SystemMessages.

namespace goakt::remote {

namespace {

// Keeps the response of a handler that responds before it returns.
struct KeptResponse final : ResponseWriter {
  void write(net::Bytes bytes) override { frame = bytes.view(); }

  void abort() override {}

  std::string frame;
};

// The handlers of these requests respond at once.
bool is_system_message(const wire::Frame& frame) {
  if (frame.type_name != wire::kTellType)
    return frame.type_name == "internalpb.RemoteWatchRequest" ||
           frame.type_name == "internalpb.RemoteUnWatchRequest";
  wire::Batch batch;
  if (!wire::parse_tell(frame.body, batch) || batch.messages.size() != 1) return false;
  const auto sentinel = wire::parse_sentinel(batch.messages.front().payload);
  return sentinel && std::holds_alternative<wire::Terminated>(*sentinel);
}

// Handles system messages (watch, unwatch and Terminated) from other nodes, and detects duplicates
// by sequence number. A duplicate arrives when the sender retries, or when a request that the
// sender has abandoned arrives late. Thread-safe.
class SystemInbox {
 public:
  SystemInbox(const Handlers& handlers, const RemoteAccess& runtime)
      : handlers_(handlers),
        system_(runtime.system()),
        clock_(runtime.clock()),
        started_(clock_.now()) {}

  RequestResult<goaktd::v1::SystemMessagesResponse> receive(
      const goaktd::v1::SystemMessagesRequest& batch, const Request& request) {
    if (request.body.size() > kMaxRequestBytes ||
        static_cast<std::size_t>(batch.messages_size()) > SystemMessages::kMaxBatchMessages)
      return reject(RemoteCode::invalid_argument, "the batch of system messages is too large");
    goaktd::v1::SystemMessagesResponse response;
    response.set_process(process_);
    response.set_losses(watch_losses(system_));
    std::map<std::uint64_t, std::string> responses;
    MutexLock lock(mutex_);
    Sender& sender = sender_of(batch.sender());
    for (const goaktd::v1::SystemMessage& message : batch.messages()) {
      std::string frame;
      if (message.number() > sender.last_number) {
        sender.last_number = message.number();
        frame = dispatch(message, request);
      } else if (const auto kept = sender.responses.find(message.number());
                 kept != sender.responses.end()) {
        frame = kept->second;
      }
      response.add_frames(frame);
      responses.emplace(message.number(), std::move(frame));
    }
    if (responses.contains(sender.last_number)) sender.responses = std::move(responses);
    return response;
  }

 private:
  // Beyond this number, the sender that has been silent longest is forgotten.
  static constexpr std::size_t kMaxSenders = 4096;
  static constexpr std::size_t kMaxRequestBytes = 64 * 1024;

  struct Sender {
    std::uint64_t last_number = 0;
    std::map<std::uint64_t, std::string> responses;  // to its newest batch, by number
    std::uint64_t last_use = 0;
  };

  Sender& sender_of(std::uint64_t id) GOAKT_REQUIRES(mutex_) {
    if (at_limit(Limit::system_senders, senders_.size() >= kMaxSenders && !senders_.contains(id)))
      senders_.erase(std::ranges::min_element(
          senders_, {}, [](const auto& entry) { return entry.second.last_use; }));
    Sender& sender = senders_[id];
    sender.last_use = ++uses_;
    return sender;
  }

  // Returns the frame of the response, or nothing for an invalid message.
  std::string dispatch(const goaktd::v1::SystemMessage& message, const Request& outer) const {
    const auto frame = wire::parse_frame(message.frame(), wire::FrameKind::request);
    if (!frame || !is_system_message(*frame)) return {};
    // A Terminated that is older than this process answers a watch of its predecessor. The margin
    // is for clocks with different rates.
    const std::chrono::nanoseconds age(message.age());
    if (frame->type_name == wire::kTellType && age - age / 100 > clock_.now() - started_) return {};
    const Request request{.body = frame->body,
                          .metadata = {},
                          .deadline = {},
                          .peer = outer.peer,
                          .is_from_goaktd = true};
    const auto kept = std::make_shared<KeptResponse>();
    (*handlers_.find(frame->type_name))(request, Responder(kept));
    return kept->frame;
  }

  const Handlers& handlers_;
  ActorSystem& system_;
  Clock& clock_;
  const TimePoint started_;
  const std::uint64_t process_ = Rng::local()() | 1;
  Mutex mutex_;
  std::map<std::uint64_t, Sender> senders_ GOAKT_GUARDED_BY(mutex_);
  std::uint64_t uses_ GOAKT_GUARDED_BY(mutex_) = 0;
};

}  // namespace

void add_system_requests(Handlers& handlers, HandlerContext& node) {
  handle<goaktd::v1::SystemMessagesRequest>(
      handlers,
      [inbox = std::make_shared<SystemInbox>(handlers, node.runtime)](
          const auto& batch, const Request& request) { return inbox->receive(batch, request); });
}

}  // namespace goakt::remote
