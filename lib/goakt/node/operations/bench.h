#pragma once

#include "goakt/actor/message/envelope.h"
#include "goakt/base/export.h"
#include "goakt/base/result.h"

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>

namespace goakt {
struct Kind;
}

namespace goakt::operations {
class Operation;
}

namespace goakt::operations {

class LocalNode;
class Spawner;

// A benchmark of actors that runs inside the node, so that no client or network limits it.
struct BenchRequest {
  enum class Type : std::uint8_t { tell, ask, spawn };

  Type type = Type::tell;
  // The actor that receives the messages, or the kind of which one is spawned. If both are empty, a
  // built-in actor is used.
  std::string target;
  std::string kind;
  std::uint64_t messages = 100'000;
  std::optional<std::chrono::milliseconds> time;  // if set, replaces the number of messages
  std::size_t size = 64;                          // bytes in each message
  std::shared_ptr<const Message> message;         // if set, sent instead of `size` bytes
  std::size_t senders = 4;                        // threads
  std::size_t in_flight = 256;  // for tell: the number of queued messages at which senders pause
};

// A message with `size` bytes of data that actors of the kind handle; null stands for the built-in
// actor. Error: invalid_message if the kind handles neither BytesValue nor StringValue.
[[nodiscard]] GOAKT_INTERNAL_API Result<Message> bench_message(const Kind* kind, std::size_t size);

// Runs the benchmark and sets the operation's result, a JSON object. Blocks until it has finished.
// Errors: those of find_here, Spawner::spawn and Pid::ask; unhandled if the target did not handle
// all messages.
[[nodiscard]] GOAKT_INTERNAL_API Status run_bench(const LocalNode& node, const Spawner& spawner,
                                                  const BenchRequest& request,
                                                  operations::Operation& operation);

}  // namespace goakt::operations
