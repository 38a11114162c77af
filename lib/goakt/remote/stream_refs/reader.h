#pragma once

#include "goakt/remote/stream_refs/batch.h"
#include "goakt/remote/stream_refs/stream_end.h"
#include "goakt/stream/channel.h"

#include <cstddef>
#include <cstdint>
#include <deque>
#include <optional>

namespace goakt::stream_refs {

// The actor at the receiving end of a stream that may cross nodes. It receives batches of elements
// from a Writer, the actor at the sending end, and buffers them for the actor that consumes the
// stream. For back-pressure, it requests only a limited number of batches beyond those that the
// consumer has taken.
class Reader final : public StreamEnd {
 public:
  // The buffer through which a Reader passes the received stream elements to the actor that
  // consumes them. Both share it.
  struct Buffer {
    Buffer();

    // One entry for each message of the writer. It is closed with the outcome of the stream.
    Channel<Elements> batches;
    // The consumer rings here when it has taken a batch, and closes this channel to cancel.
    Channel<Ack> bell;
  };

  // With a reference, it is the subscriber of that source, and otherwise the endpoint of a sink. A
  // null `type` admits all elements.
  Reader(std::optional<StreamRef> source, const MessageType* type, Buffer buffer);

 private:
  Task<void> run(ReceiveContext& ctx) override;
  void on_open() override;
  bool on_message(ReceiveContext& ctx) override;
  void send_heartbeat() override;
  Message last_word(const Status& outcome) const override;
  void on_outcome(Status outcome) override;

  Status on_batch(wire::StreamBatch batch);
  Status on_element(Message element);
  void on_complete(const wire::StreamComplete& complete);
  Status check_position(std::uint64_t sent) const;
  Status deliver(Elements elements);
  std::uint64_t window() const;
  void request_more();
  void cancel();

  const MessageType* const type_;
  Buffer buffer_;
  // Both count messages: batches of a goaktd, and elements of GoAkt.
  std::uint64_t demanded_ = 0;
  std::uint64_t received_ = 0;
  // Of GoAkt's elements: the weights of those that may still wait, their sum, and the largest yet.
  std::deque<std::size_t> weights_;
  std::size_t waiting_bytes_ = 0;
  std::size_t largest_ = 0;
};

}  // namespace goakt::stream_refs
