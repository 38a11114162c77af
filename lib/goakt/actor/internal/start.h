#pragma once

#include "goakt/actor/internal/cell/cell.h"
#include "goakt/base/result.h"

#include <functional>

// One attempt to start an actor: the load of its durable state, pre_start and pre_start_async. Only
// an actor with the flag kStartsAsync can have to wait.
//
// Invariant: messages wait in the mailbox until an attempt has succeeded or the actor has ended.
namespace goakt::internal {

// For a restart. Calls `done` in the actor's turn, possibly before it returns; `done` may end the
// actor. cancel_async() ends the attempt early.
void attempt_start(Cell& cell, std::function<void(Status)> done);

// For a spawn, whose thread has the actor's turn. Blocks as await_completion() does.
Status attempt_first_start(Cell& cell);

}  // namespace goakt::internal
