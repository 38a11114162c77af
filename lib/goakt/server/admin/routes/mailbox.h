#pragma once

#include "goakt/actor/pid.h"
#include "goakt/plugin/schema/message_json.h"
#include "goakt/server/admin/rest.h"

#include <string>

// The requests about the mailbox of an actor or an active grain. `name` is what operators call it.
namespace goakt::admin {

HandlerResult get_mailbox(const Request& request, const Pid& actor, const std::string& name,
                          const schema::CurrentTypes& types);
Prepared plan_purge(const Request& request, const Pid& actor, const std::string& name);
// Only for actors: a grain may be deactivated at any time, which would end its suspension.
Status suspend_actor(const Pid& actor, const Request& request);

}  // namespace goakt::admin
