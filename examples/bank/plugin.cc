#include "account.h"
#include "branch.h"
#include "crasher.h"
#include "office.h"

#include <goakt/goakt.h>

#include <memory>

// The plugin that `goaktd --plugins.load=bank.so` loads. A grain is activated by its first message.
// The crasher is created with `goaktctl spawn NAME --kind bank.crasher`.
GOAKT_PLUGIN("bank", plugin) {
  // By default, all accounts would run on the node of the office, which sends the first message.
  plugin.grain<bank::Account>({.placement = goakt::Placement::round_robin});
  plugin.grain<bank::Branch>({.placement = goakt::Placement::round_robin});
  plugin.grain<bank::Office>();

  const auto restart = std::make_shared<goakt::Supervisor>();
  restart->any_error(goakt::Directive::restart);
  plugin.actor<bank::Crasher>("bank.crasher", {.supervisor = restart, .keep_on_restart = true});
}
