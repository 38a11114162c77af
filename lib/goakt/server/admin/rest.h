#pragma once

#include "goakt/server/common/auth/role.h"
#include "goakt/server/common/fields.h"
#include "goakt/server/common/message.h"
#include "goakt/server/common/problem_response.h"
#include "goakt/server/common/router.h"

// The admin API is written in the terms of server/common/, so it uses them without a prefix.
namespace goakt::admin {

using namespace server;
// This would be ambiguous with goakt::Router.
using server::Router;

}  // namespace goakt::admin
