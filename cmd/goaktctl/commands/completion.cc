#include "command.h"
#include "completion_files.h"
#include "exit_codes.h"
#include "output/text.h"
#include "session.h"

#include <memory>

namespace goaktctl {

std::vector<Command> completion_commands() {
  auto shell = std::make_shared<std::string>();
  return {{
      .noun = "completion",
      .summary = "Print the completion script for a shell",
      .examples = {"source <(goaktctl completion bash)",
                   "goaktctl completion zsh > ~/.zfunc/_goaktctl",
                   "goaktctl completion fish > ~/.config/fish/completions/goaktctl.fish"},
      .flags = {{"SHELL", shell.get(), "shell: bash, zsh or fish", true, "bash|zsh|fish"}},
      .run = [shell](Session& session) -> int {
        if (*shell == "bash")
          session.out().raw(kBashCompletion);
        else if (*shell == "zsh")
          session.out().raw(kZshCompletion);
        else if (*shell == "fish")
          session.out().raw(kFishCompletion);
        else
          return session.usage("no completion script for " + in_quotes(*shell),
                               "supported shells: bash, zsh, fish");
        return Exit::ok;
      },
      .prints = Prints::text,
  }};
}

}  // namespace goaktctl
