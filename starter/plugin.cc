#include "greeter.h"

#include <goakt/goakt.h>

GOAKT_PLUGIN("hello", plugin) {
  const auto settings = plugin.settings<HelloSettings>(
      "hello", {{"greeting", &HelloSettings::greeting, {.doc = "the first word", .reload = true}}});
  plugin.grain<Greeter>({}, settings);
}
