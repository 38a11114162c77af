#pragma once

#include <string>

// Man pages and shell completion of goaktd, generated from its tables of commands, flags, settings
// and exit codes.
namespace goakt::daemon {

std::string man_page();       // goaktd(8)
std::string file_man_page();  // goaktd.toml(5)
std::string bash_completion();
std::string zsh_completion();
std::string fish_completion();

}  // namespace goakt::daemon
