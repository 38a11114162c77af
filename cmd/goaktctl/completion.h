#pragma once

#include <string>
#include <vector>

namespace goaktctl {

// Implements `goaktctl __complete -- WORDS...`, which the completion scripts of the shells call.
// Prints the candidates for the last word, one per line: value, tab, description. The last line is
// a directive: ":nospace", ":files" or ":none". Waits at most 500 ms for nodes, and prints no
// errors.
int complete(std::vector<std::string> words);

}  // namespace goaktctl
