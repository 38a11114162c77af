#pragma once

// The public API for actors, plugins, and programs that run an actor system. Tests of actors also
// include <goakt/testkit/testkit.h>.
//
// The headers that this one includes, directly or not, are installed, and the build id of plugins
// is derived from them. The interfaces that only remoting, the cluster and the admin API use do not
// belong here.

#include "goakt/actor/actor.h"
#include "goakt/actor/durable.h"
#include "goakt/actor/event_stream.h"
#include "goakt/actor/extension.h"
#include "goakt/actor/grain.h"
#include "goakt/actor/held_message.h"
#include "goakt/actor/messages.h"
#include "goakt/actor/pid.h"
#include "goakt/actor/projection.h"
#include "goakt/actor/receive_context.h"
#include "goakt/actor/ref.h"
#include "goakt/actor/span.h"
#include "goakt/actor/system.h"
#include "goakt/actor/system_options.h"
#include "goakt/base/clock.h"
#include "goakt/base/log.h"
#include "goakt/base/logging/log_output.h"
#include "goakt/base/result.h"
#include "goakt/observe/metrics.h"
#include "goakt/plugin/plugin.h"
#include "goakt/remoting/remote_nodes.h"
