#pragma once

#include "goakt/cluster/placement/io/shared_rules.h"
#include "goakt/config/settings.h"

namespace goakt {
class ActorSystem;
}

namespace goakt::node {

// Returns the backup of the placement rules: a row of the state database or, if the system has
// none, a file in data.dir. The system must have started, and must outlive all calls.
cluster::RulesBackup make_rules_backup(ActorSystem& system, const config::Settings& settings);

}  // namespace goakt::node
