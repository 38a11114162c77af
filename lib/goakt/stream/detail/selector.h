#pragma once

#include "goakt/actor/task.h"
#include "goakt/base/export.h"
#include "goakt/base/result.h"
#include "goakt/stream/stream_base.h"

#include <cstddef>
#include <vector>

namespace goakt::internal {

// An element that a Selector has read from one of several streams, with the id of that stream. The
// element is valid until that stream is read again.
struct Selected {
  std::size_t id;
  void* element;  // null if the input has ended

  template <class T>
  T& as() const {
    return *static_cast<T*>(element);
  }
};

// Reads several streams at once, in weighted round-robin order. It does not own them.
class GOAKT_API Selector {
 public:
  // The input may yield `weight` elements in a row. With weight 0, it is read only when the others
  // have nothing.
  void add(std::size_t id, StreamBase& input, unsigned weight = 1);
  void remove(std::size_t id);

  bool empty() const { return weighted_.inputs.empty() && spare_.inputs.empty(); }

  // Waits until an input yields or ends, and removes it in the latter case. Returns the error of an
  // input that has failed. Requires: there is an input.
  Task<Result<Selected>> next(ReceiveContext& ctx);

 private:
  struct Input {
    std::size_t id;
    StreamBase* stream;
    unsigned weight;
  };

  struct Rotation {
    // Returns an input that can be read without waiting, or null.
    const Input* poll(ReceiveContext& ctx);
    void remove(std::size_t id);

    std::vector<Input> inputs;
    std::size_t current = 0;
    unsigned taken = 0;  // from the current input
  };

  Result<Selected> take(Input input);

  Rotation weighted_;
  Rotation spare_;  // the inputs of weight 0
};

}  // namespace goakt::internal
