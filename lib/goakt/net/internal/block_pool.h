#pragma once

#include <cstddef>
#include <memory>
#include <vector>

namespace goakt::net::internal {

// Blocks of memory for bytes that are copied before they are written. The connections that a thread
// runs share them: idle connections hold no block, and busy ones do not allocate. With a string per
// connection instead, each burst made the heap return pages to the kernel and request them again.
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
