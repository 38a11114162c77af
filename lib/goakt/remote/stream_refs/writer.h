#pragma once

#include "goakt/remote/stream_refs/batch.h"
#include "goakt/remote/stream_refs/stream_end.h"
#include "goakt/stream/channel.h"
#include "goakt/stream/runtime/wakeup.h"
#include "goakt/stream/stream.h"

#include <cstdint>
#include <optional>

namespace goakt::stream_refs {

// The actor that reads a local stream and sends its elements, in batches, to a Reader, which may be
// on another node. It sends only as much as the Reader has requested. A batch is sent as soon as
// the stream has no further element ready. While the Writer waits for a request, it fills the next
// batch.
class Writer final : public StreamEnd {
 public:
  // The endpoint of a source.
  explicit Writer(Stream<Message> source);
  // The subscriber of a sink. It closes `ended` with the outcome.
  Writer(Stream<Message> source, StreamRef sink, Channel<Ack> ended);

 private:
  Task<void> run(ReceiveContext& ctx) override;
  void on_open() override;
  bool on_message(ReceiveContext& ctx) override;
  void send_heartbeat() override;
  Message last_word(const Status& outcome) const override;
  void on_outcome(Status outcome) override;

  void on_request(const wire::StreamRequest& request);
  Task<Status> send_all(ReceiveContext& ctx);
  Batch make_batch() const;
  Status send_batch(Batch& batch);

  Stream<Message> source_;
  std::optional<Channel<Ack>> ended_;
  // Both count messages: batches for a goaktd, and elements for GoAkt.
  std::uint64_t demanded_ = 0;
  std::uint64_t sent_ = 0;
  Waker waker_;  // of run()
};

}  // namespace goakt::stream_refs
