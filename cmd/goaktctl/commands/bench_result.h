#pragma once

#include "session.h"

namespace goaktctl {

// Prints the result of a benchmark: throughput, latency and CPU time.
void print_bench_result(Session& session, const Json& result);

}  // namespace goaktctl
