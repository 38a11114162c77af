#pragma once

#include <goakt/goakt.h>

// Registers the kind interop.streamer, which reads and writes references to streams.
void add_streams(goakt::Plugin& plugin);
