#pragma once

#include "goakt/base/formats/embedded_file.h"

namespace goakt::admin {

// Returns the files of ui/dist.
EmbeddedFiles console_files();

}  // namespace goakt::admin
