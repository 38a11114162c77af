#pragma once

#include "command.h"

#include <string>
#include <vector>

namespace goaktctl {

// Help, man pages and the command reference, all derived from the commands.

std::string command_help(const Command& command);
std::string noun_help(const std::string& noun, const std::vector<Command>& commands);
std::string root_help();
std::string global_flags_help();

// The content of docs/reference/goaktctl.md.
std::string reference_markdown(const std::vector<Command>& commands);
// The man page of goaktctl, and that of a noun or of a command of one word.
std::string man_page(const std::vector<Command>& commands);
std::string man_page(const std::string& word, const std::vector<Command>& commands);
// The words that have a man page of their own.
std::vector<std::string> man_nouns(const std::vector<Command>& commands);

}  // namespace goaktctl
