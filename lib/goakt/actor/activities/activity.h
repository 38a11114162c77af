#pragma once

// An activity is work outside the cluster that a transaction of a durable actor orders with
// Durable::start. docs/actors/activities.md has the guarantees.
//
//   struct Charge {
//     static constexpr std::string_view kind = "charge";
//     goakt::Task<goakt::Result<pay::Receipt>> run(const pay::Request&, goakt::ActivityContext&);
//   };
//
// This header adds the protobuf message goakt::ActivityFailed to <goakt/goakt.h>, which does not
// include protobuf. An actor gets it instead of the result. Its fields are:
//
//   name        under which the actor has started the activity
//   kind, id    of the activity
//   request     the original, as a google.protobuf.Any
//   error       the text of the error of the last attempt
//   error_type  the type name of that error, such as "pay.Declined"
//   attempts    how many have begun

#include "goakt/actor/activities/activity_context.h"
#include "goakt/actor/activities/activity_recipe.h"

// The generated header uses GOAKT_API.
#include "goakt/actor/activities/activity.pb.h"
