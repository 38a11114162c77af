#pragma once

#include "goakt/rest/auth/role.h"
#include "goakt/rest/fields.h"
#include "goakt/rest/message.h"
#include "goakt/rest/problem_details.h"
#include "goakt/rest/router.h"

// The admin API is written in the terms of rest/, so it uses them without a prefix.
namespace goakt::admin {

using namespace rest;
// These would be ambiguous with goakt::Router, or hidden by an overload in this namespace.
using rest::problem;
using rest::Router;

}  // namespace goakt::admin
