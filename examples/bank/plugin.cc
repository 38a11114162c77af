#include "account.h"
#include "branch.h"
#include "crasher.h"
#include "office.h"

#include <goakt/goakt.h>

#include <memory>

// The plugin that `goaktd --plugins.load=bank.so` loads. It registers kinds, from which
// `goaktctl spawn NAME --kind KIND` creates actors, and other nodes those of a node that has
// failed.
GOAKT_PLUGIN("bank", plugin) {
  const auto restart = std::make_shared<goakt::Supervisor>();
  restart->any_error(goakt::Directive::restart);
  // A durable actor gets its messages only while it runs.
  const goakt::SpawnOptions always_running{.long_lived = true, .supervisor = restart};

  plugin.actor<bank::Account>(bank::Account::kind, always_running);
  plugin.actor<bank::Office>(bank::Office::kind, always_running);
  plugin.actor<bank::Branch>(bank::Branch::kind, always_running);
  plugin.actor<bank::Crasher>("bank.crasher", {.supervisor = restart, .keep_on_restart = true});
}
