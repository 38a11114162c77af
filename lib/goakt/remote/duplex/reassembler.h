#pragma once

#include "goakt/base/export.h"
#include "goakt/base/result.h"
#include "goakt/remote/duplex/frame.h"
#include "goakt/remote/duplex/hello.h"
#include "goakt/remote/wire/buffer.h"

#include <cstdint>
#include <map>
#include <string_view>

namespace goakt::duplex {

// Reassembles a large frame from the CHUNK frames into which the sender has split it. Its memory
// grows only with the bytes that really arrive, never with an announced length. The bodies of the
// chunks have this layout:
//
//   first chunk: 0 | total length | data          later chunks: index | data
class GOAKT_INTERNAL_API Reassembler {
 public:
  // The result of adding a chunk to a Reassembler. It holds the whole frame if this was the last
  // chunk, or a reason if the chunk was refused. Otherwise both fields are empty.
  struct Outcome {
    wire::Buffer frame = {};        // the bytes of the whole frame, which are not checked
    std::string_view refusal = {};  // why its group was not opened; the connection can go on
  };

  explicit Reassembler(const Hello& limits)
      : max_message_size_(limits.max_message_size), max_groups_(limits.max_chunk_groups) {}

  // Error: invalid_remote_message, after which the connection must be closed.
  [[nodiscard]] Result<Outcome> add(const Frame& chunk);

 private:
  struct Group {
    std::uint64_t total = 0;
    std::uint64_t next_index = 0;
    wire::Buffer bytes = {};
  };

  std::uint64_t max_message_size_;
  std::uint32_t max_groups_;
  std::map<std::uint64_t, Group> groups_;  // by correlation
};

}  // namespace goakt::duplex
