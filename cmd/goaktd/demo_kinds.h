#pragma once

#include "goakt/plugin/plugin.h"

namespace goaktd {

// Registers the demo kinds: small actors for trying goaktctl. Their messages are the well-known
// types of protobuf.
//
//   demo.echo     replies to a StringValue, a Struct, or a message of an unknown type with the same
//                 message
//   demo.counter  adds each Int64Value to a sum and replies with it; replies to Empty with the sum
//   demo.sleeper  replies to a Duration after that time
//   demo.crasher  throws an exception for each StringValue; is restarted at most three times a
//                 minute
//   demo.pinger   after a Duration, sends an Empty to itself at that interval; zero stops it.
//                 Replies to an Empty with their number
//   demo.tree     spawns an Int64Value of children of the same kind; the only one that loses
//                 state in a move
void demo_kinds(goakt::Plugin& plugin);

// Registers the demo kinds and demo.tally, a durable grain with the messages of demo.counter. It
// exposes none of them, so that callers of the API for applications cannot fill the database.
void durable_demo_kinds(goakt::Plugin& plugin);

}  // namespace goaktd
