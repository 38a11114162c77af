#pragma once

#include "goakt/base/export.h"
#include "goakt/base/result.h"
#include "goakt/net/compression/compression.h"

#include <cstddef>
#include <memory>
#include <span>
#include <string_view>

namespace goakt::net {

// Decompresses a stream, without I/O. Safe for untrusted input: a call produces no more output than
// the caller provides space for, and zstd windows above 64 MiB are rejected, as in GoAkt. Uses 0.1
// to 2.5 MiB of memory for streams of GoAkt nodes. Not thread-safe.
class GOAKT_INTERNAL_API Decompressor {
 public:
  struct Progress {
    std::size_t consumed = 0;
    std::size_t produced = 0;  // if it equals room.size(), there may be more output
  };

  // Returns null for Compression::none.
  static std::unique_ptr<Decompressor> make(Compression compression);

  Decompressor() = default;
  Decompressor(const Decompressor&) = delete;
  Decompressor& operator=(const Decompressor&) = delete;
  virtual ~Decompressor() = default;

  // Decompresses bytes into `room` until either is used up. If nothing is consumed or produced,
  // more input is required. After the end of a stream, another one may begin, except with brotli.
  // Error: invalid_remote_message, for this and all further calls.
  [[nodiscard]] virtual Result<Progress> read(std::string_view bytes, std::span<char> room) = 0;
};

}  // namespace goakt::net
