#pragma once

#include "goakt/server/common/auth/role.h"
#include "goakt/server/common/fields.h"
#include "goakt/server/common/message.h"
#include "goakt/server/common/problem_details.h"
#include "goakt/server/common/router.h"

// The admin API is written in the terms of rest/, so it uses them without a prefix.
namespace goakt::admin {

using namespace server;
// These would be ambiguous with goakt::Router, or hidden by an overload in this namespace.
using server::problem;
using server::Router;

}  // namespace goakt::admin
