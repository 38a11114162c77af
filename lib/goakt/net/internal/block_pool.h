#pragma once

#include <cstddef>
#include <memory>
#include <vector>

namespace goakt::net::internal {

// A per-thread pool of memory blocks for bytes that wait to be written to a socket. A connection
// borrows a block only while it has bytes to write. Idle connections thus hold no memory, and busy
// ones do not allocate.
class BlockPool {
 public:
  static constexpr std::size_t kBlockSize = 16 * 1024;

  using Block = std::unique_ptr<char[]>;

  // A block may return to the pool of another thread than the one that it was taken from.
  static BlockPool& of_thread() {
    static thread_local BlockPool pool;
    return pool;
  }

  Block take() {
    if (free_.empty()) return Block(new char[kBlockSize]);
    Block block = std::move(free_.back());
    free_.pop_back();
    return block;
  }

  void release(Block block) {
    if (free_.size() < kMaxFree) free_.push_back(std::move(block));
  }

 private:
  static constexpr std::size_t kMaxFree = 64;

  std::vector<Block> free_;
};

}  // namespace goakt::net::internal
