#include "account.h"
#include "branch.h"
#include "crasher.h"
#include "office.h"

#include <goakt/goakt.h>

#include <memory>

// The plugin that `goaktd --plugins.load=bank.so` loads. An account is activated by its first
// message. The other actors are created with `goaktctl spawn NAME --kind KIND`.
GOAKT_PLUGIN("bank", plugin) {
  // By default, all accounts would run on the node of the office, which sends the first message.
  plugin.grain<bank::Account>({.placement = goakt::Placement::round_robin});

  const auto restart = std::make_shared<goakt::Supervisor>();
  restart->any_error(goakt::Directive::restart);
  // Unlike a grain, a spawned actor gets its durable messages only while it runs.
  const goakt::SpawnOptions always_running{.long_lived = true, .supervisor = restart};
  plugin.actor<bank::Office>(bank::Office::kind, always_running);
  plugin.actor<bank::Branch>(bank::Branch::kind, always_running);
  plugin.actor<bank::Crasher>("bank.crasher", {.supervisor = restart, .keep_on_restart = true});
}
