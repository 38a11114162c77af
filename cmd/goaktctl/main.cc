#include "cli.h"
#include "interrupt.h"

#include <fcntl.h>
#include <unistd.h>

int main(int argc, char** argv) {
  // The connection to the node would take the number of a closed stream, and receive the output.
  // A placeholder takes it instead, on which reads and writes still fail.
  for (int stream = STDIN_FILENO; stream <= STDERR_FILENO; ++stream)
    if (::fcntl(stream, F_GETFD) < 0) ::open("/", O_PATH);
  goaktctl::install_interrupts();
  return goaktctl::run_command_line(argc, argv);
}
