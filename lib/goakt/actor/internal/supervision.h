#pragma once

#include "goakt/actor/internal/cell/cell.h"
#include "goakt/actor/internal/cell/failure_log.h"
#include "goakt/actor/message/envelope.h"
#include "goakt/base/error.h"

#include <cstdint>
#include <string>
#include <string_view>

// The failures of actors.
//
// Invariant: unless its directive is to resume, an actor that has failed handles no user message
// until it is restarted or reinstated.
namespace goakt::internal {

// Whether a restart counts towards the supervisor's limit and back-off.
enum class Restart : std::uint8_t { counted, free };

// Handles the failure of an actor in its own turn: suspends the actor and reports to its parent,
// which applies the supervisor's directive in a turn of its own. `message` is what the actor was
// handling, or null; an escalated failure carries a copy of it.
void actor_failed(Cell& cell, Error error, const Envelope* message,
                  Restart restart = Restart::counted);

// Adds a failure to the outcomes of the actor's kind. `message` is what the actor was handling.
void count_failure(const Cell& cell, FailureLog::Cause cause, const Error& error,
                   const Envelope* message = nullptr);
// The same for a start that is given up, unless the node or the database is at fault.
void count_failed_start(const Cell& cell, const Error& error);

// -- From exceptions of user code to errors

// Describes where a handler failed: "bank.Account handling bank.Debit". C++ does not say more.
std::string failure_place(const Cell& cell, const Envelope& message);

// Returns the exception that is being handled as an error. `place` says where it was thrown. Call
// it within a catch block only.
Error current_exception_error(std::string_view place = {});

// Completes the ask that the message belongs to with an error. Does nothing for a tell. Does not
// take ownership.
void fail_ask(const Envelope& message, Error error);

}  // namespace goakt::internal
