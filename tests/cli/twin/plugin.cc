#include "cli_ping.pb.h"

#include <goakt/goakt.h>

GOAKT_PLUGIN("twin", plugin) {
  plugin.messages<cliping::Ping>();
}
