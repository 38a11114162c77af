#pragma once

#include "goakt/base/export.h"
#include "goakt/base/result.h"
#include "goakt/net/compression/compression.h"

#include <memory>
#include <string>
#include <string_view>

namespace goakt::net {

// The interface of a streaming compressor, with one implementation for each compression algorithm.
// It does no I/O. A compressor uses at most 3 MiB of memory, which is the amount that brotli needs.
// Not thread-safe.
class GOAKT_INTERNAL_API Compressor {
 public:
  // Returns null for Compression::none.
  static std::unique_ptr<Compressor> make(Compression compression);

  Compressor() = default;
  Compressor(const Compressor&) = delete;
  Compressor& operator=(const Compressor&) = delete;
  virtual ~Compressor() = default;

  // Compresses the bytes and appends the result to `out`. Parts of it may remain buffered until
  // flush().
  [[nodiscard]] virtual Status write(std::string_view bytes, std::string& out) = 0;
  // Appends everything that the peer needs to decompress all bytes written so far. Appends nothing
  // if there are no new bytes.
  [[nodiscard]] virtual Status flush(std::string& out) = 0;
  // Ends the stream. Must be the last call.
  [[nodiscard]] virtual Status finish(std::string& out) = 0;
};

}  // namespace goakt::net
