#pragma once

#include "goakt/actor/remote/remote.h"
#include "goakt/api/body.h"
#include "goakt/api/exchange.h"
#include "goakt/api/remote_kinds.h"
#include "goakt/base/grain_id.h"
#include "goakt/net/loop.h"

#include <chrono>
#include <cstddef>
#include <memory>
#include <optional>
#include <string>

namespace goakt {
struct Kind;
}

namespace goakt::node {
class Node;
}

namespace goakt::api {

// What the path of a call says.
struct Target {
  std::optional<GrainId> grain = {};
  std::string actor = {};  // the name of a top-level actor, if it is no grain
  std::string type = {};   // of the message, if the path has it
  bool wants_reply = false;
};

// Turns requests into asks, and their results into responses. No thread waits for them.
// Thread-safe.
class Calls {
 public:
  static constexpr std::chrono::milliseconds kMaxTimeout{60'000};
  // For the bodies of all calls in flight.
  static constexpr std::size_t kMaxBytes = 256 << 20;
  // A larger body is parsed on a separate thread, so that it does not delay other connections.
  static constexpr std::size_t kMaxSmallBody = 16 << 10;

  Calls(node::Node& node, std::size_t max_calls);

  // Never blocks.
  void start(Exchange exchange, Target target);

 private:
  struct Call;

  // Calls `step` with the call, on the thread that may parse its body.
  template <class Step>
  void continue_parsing(std::unique_ptr<Call> call, Step step);
  void send_if_kind_is_known(std::unique_ptr<Call> call);
  bool is_on_another_node(const Target& target) const;
  void send_after_lookup(std::unique_ptr<Call> call);
  void send_with_kind(std::unique_ptr<Call> call, const Result<const Kind*>& kind);
  // `kind` is that of the receiver, or null if it is unknown.
  void send(std::unique_ptr<Call> call, const Kind* kind, OrProblem<Body> body) const;
  Duration key_retention(const Kind* kind) const;
  OrProblem<Pid> find_actor(const std::string& name) const;
  const Kind* local_kind_of(const Target& target) const;

  node::Node& node_;
  const RemoteAccess runtime_;
  const std::size_t max_calls_;
  const std::shared_ptr<RemoteKinds> remote_kinds_;
  net::Loop large_bodies_{{.name = "goakt-api-large"}};
};

}  // namespace goakt::api
