#pragma once

#include "goakt/actor/message/envelope.h"
#include "goakt/base/error.h"
#include "goakt/server/common/problem_response.h"

namespace goakt::server {

// Returns the problem for the error of an ask. Its status says what has become of the message:
//
//   424       the receiver has rejected it, or has failed
//   504       unknown
//   others    no handler has applied it
//
// The table of problems does not make that promise, so any error that is not known to
// occur before a handler runs counts as unknown.
ProblemDetails problem_of_ask(const Error& error);

// Returns the reply, an Ack if the handler has succeeded without one, or that problem.
OrProblem<Message> result_of_ask(Result<Message> reply);

}  // namespace goakt::server
