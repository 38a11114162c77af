#include "application.h"

#include <goakt/goakt.h>

GOAKT_PLUGIN("whole", plugin) {
  whole::register_application(plugin);
}
