#pragma once

// The main header: include it to write actors, grains and plugins, and to run an actor system.
// These features have headers of their own:
//
//   <goakt/activities.h>       calls to other services from durable grains
//   <goakt/streams.h>          streams and channels
//   <goakt/data.h>             replicated data
//   <goakt/remote/client/client.h>    calls to a cluster from another program
//   <goakt/testkit/testkit.h>  tests of actors

#include "goakt/actor/actor.h"
#include "goakt/actor/event_stream.h"
#include "goakt/actor/extension.h"
#include "goakt/actor/grain.h"
#include "goakt/actor/held_message.h"
#include "goakt/actor/messages.h"
#include "goakt/actor/pid.h"
#include "goakt/actor/receive_context.h"
#include "goakt/actor/ref.h"
#include "goakt/actor/span.h"
#include "goakt/actor/system.h"
#include "goakt/actor/system_options.h"
#include "goakt/actor/when_all.h"
#include "goakt/base/clock.h"
#include "goakt/base/log.h"
#include "goakt/base/metrics/metrics.h"
#include "goakt/base/result.h"
#include "goakt/durable/durable.h"
#include "goakt/durable/projections/projection.h"
#include "goakt/plugin/plugin.h"
#include "goakt/remote/remote_nodes.h"
