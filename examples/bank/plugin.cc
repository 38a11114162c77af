#include "account.h"
#include "branch.h"
#include "crasher.h"
#include "database.h"
#include "office.h"

#include <goakt/goakt.h>

#include <cstdlib>
#include <memory>

// The plugin that `goaktd --plugins.load=bank.so` loads. It registers kinds, from which
// `goaktctl spawn NAME --kind KIND` creates actors, and other nodes those of a node that has
// failed.
GOAKT_PLUGIN("bank", plugin) {
  const auto restart = std::make_shared<goakt::Supervisor>();
  restart->any_error(goakt::Directive::restart);
  const goakt::SpawnOptions uses_database{
      .long_lived = true, .supervisor = restart, .dispatcher = goakt::DispatcherKind::blocking};

  // All nodes need the same file. Without one, the accounts end with the node.
  const char* file = std::getenv("BANK_DATABASE");
  const auto database = std::make_shared<bank::Database>(file != nullptr ? file : ":memory:");

  plugin.actor<bank::Account>("bank.account", uses_database, database);
  plugin.actor<bank::Office>("bank.office", uses_database, database);
  plugin.actor<bank::Branch>("bank.branch", {.long_lived = true});
  plugin.dependency<bank::Orders>();
  plugin.actor<bank::Crasher>("bank.crasher", {.supervisor = restart, .keep_on_restart = true});
}
