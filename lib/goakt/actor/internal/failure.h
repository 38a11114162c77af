#pragma once

#include "goakt/actor/internal/cell/cell.h"
#include "goakt/base/error.h"
#include "goakt/message/envelope.h"

#include <string>
#include <string_view>

// From exceptions of user code to errors.
namespace goakt::internal {

// Describes where a handler failed: "bank.Account handling bank.Debit". C++ does not say more.
std::string failure_place(const Cell& cell, const Envelope& message);

// Returns the exception that is being handled as an error. `place` says where it was thrown. Call
// it within a catch block only.
Error current_exception_error(std::string_view place = {});

// Completes the ask that the message belongs to with an error. Does nothing for a tell. Does not
// take ownership.
void fail_ask(const Envelope& message, Error error);

}  // namespace goakt::internal
