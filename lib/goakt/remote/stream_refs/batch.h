#pragma once

#include "goakt/actor/message/envelope.h"
#include "goakt/base/result.h"
#include "goakt/remote/wire/serializers.h"
#include "goakt/remote/wire/stream_messages.h"

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

namespace goakt::stream_refs {

using Elements = std::vector<Message>;

// Collects the stream elements that a Writer, the actor at the sending end of a stream, will send
// in its next message. If the receiving end is on another node, each element is serialized when it
// is added. The size of the batch is then always known, and the connection's thread only has to
// copy bytes.
class Batch {
 public:
  static constexpr std::size_t kMaxElements = 256;
  static constexpr std::size_t kMaxBytes = 64 * 1024;

  // Without serializers, the batch is for this node. Its last element may exceed `max_bytes`.
  Batch(const wire::Serializers* serializers, std::size_t max_elements, std::size_t max_bytes)
      : serializers_(serializers), max_elements_(max_elements), max_bytes_(max_bytes) {}

  bool is_empty() const { return count_ == 0; }

  bool is_full() const { return count_ == max_elements_ || bytes_ >= max_bytes_; }

  // Error: invalid_message if the element cannot be serialized.
  Status add(Message element);
  void clear();

  // Return the message for a goaktd, and the only element for GoAkt. A batch for another node keeps
  // its content, because the connection may refuse the message.
  Message for_goaktd(const std::string& stream, std::uint64_t number);
  Message for_goakt() const;

 private:
  const wire::Serializers* const serializers_;
  const std::size_t max_elements_;
  const std::size_t max_bytes_;
  std::size_t count_ = 0;
  std::size_t bytes_ = 0;
  Elements elements_;
  std::vector<std::uint8_t> payloads_;
};

// Returns the bytes that an element counts for while it waits: its serialized size, but at least
// its share of a full batch. One that owns memory and cannot be serialized counts as a full batch.
// `serializers` may be null.
std::size_t weight_of(const Message& element, const wire::Serializers* serializers);

// Appends the elements of a batch from another node to `elements`, up to the first invalid one.
// Error: invalid_message.
Status decode_batch(const wire::Serializers& serializers, const wire::StreamBatch& batch,
                    Elements& elements);

}  // namespace goakt::stream_refs
