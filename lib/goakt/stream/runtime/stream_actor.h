#pragma once

#include "goakt/actor/detail/factories.h"
#include "goakt/actor/pid.h"
#include "goakt/actor/spawn_options.h"
#include "goakt/actor/task.h"
#include "goakt/base/clock.h"
#include "goakt/base/export.h"
#include "goakt/base/result.h"

#include <memory>
#include <string_view>
#include <utility>

namespace goakt {
class ActorSystem;
template <class T>
class Completion;
class ReceiveContext;
}  // namespace goakt

namespace goakt::internal {

// The interface of a background task of a stream, which runs in a helper actor of its own
// (StreamActor). The task is destroyed when that actor stops, which can happen before run() has
// been called.
class GOAKT_API StreamJob {
 public:
  virtual ~StreamJob() = default;
  // The result is not used, so the job must pass its errors on. An exception is logged.
  virtual Task<Status> run(ReceiveContext& ctx) = 0;
};

// Makes a job of a function with the signature of StreamJob::run.
template <class F>
std::unique_ptr<StreamJob> job_of(F function) {
  struct Job final : StreamJob {
    explicit Job(F&& kept) : function(std::move(kept)) {}

    Task<Status> run(ReceiveContext& ctx) override { return function(ctx); }

    F function;
  };

  return std::make_unique<Job>(std::move(function));
}

// Owns a local helper actor that runs one background task of a stream (StreamJob) and then stops.
// Destroying this object stops the actor. The object may outlive the actor system.
class GOAKT_API StreamActor {
 public:
  // The child continues the trace and the metrics of the handler.
  static Result<StreamActor> spawn_child(ReceiveContext& ctx, std::unique_ptr<StreamJob> job);
  // Creates a top-level actor, whose name is `name` after a reserved prefix. An empty name is
  // generated. Errors: actor_already_exists, actor_system_not_started, and those of invalid names.
  static Result<StreamActor> spawn(ActorSystem& system, std::string_view name,
                                   std::unique_ptr<StreamJob> job);
  // As above with a generated name, and as spawn_child() otherwise.
  static Result<StreamActor> spawn(ReceiveContext& ctx, std::unique_ptr<StreamJob> job);

  StreamActor() = default;
  StreamActor(StreamActor&& other) noexcept = default;
  StreamActor& operator=(StreamActor&& other) noexcept;
  ~StreamActor();

  // Lets the actor outlive this object.
  void release() { is_released_ = true; }

  // Cancels the job without waiting. Thread-safe.
  void stop() const;
  // Blocks until the job has been destroyed. Error: request_timeout. Thread-safe.
  Status wait(Duration timeout) const;

 private:
  static Result<StreamActor> create(ActorSystem& system, const Pid& parent, std::string_view name,
                                    std::unique_ptr<StreamJob> job, ReceiveContext* from);

  Pid pid_;
  std::shared_ptr<Completion<void>> ended_;
  bool is_released_ = false;
};

// Releases the object in a turn of the actor: at once if this is one, or if the actor has stopped.
GOAKT_API void destroy_in_turn(const Pid& actor, std::shared_ptr<void> object);

GOAKT_API Result<Pid> spawn_local_from_spec(ActorSystem& system, std::string_view name,
                                            ActorSpec spec, SpawnOptions options);

// Creates a top-level actor of the runtime. Its name is not claimed in the cluster, so the call
// does not wait. The actor is not counted, listed, passivated or relocated.
template <class A, class... Args>
Result<Pid> spawn_local(ActorSystem& system, std::string_view name, SpawnOptions options,
                        Args&&... args) {
  ActorSpec spec = spec_of<A>(options, std::forward<Args>(args)...);
  return spawn_local_from_spec(system, name, std::move(spec), std::move(options));
}

}  // namespace goakt::internal
