#include "goakt/server/daemon/exit_codes.h"

namespace goakt::daemon {

std::span<const ExitMeaning> exit_meanings() {
  static constexpr ExitMeaning kMeanings[] = {
      {kOk, "stopped on request"},
      {kFailed, "an actor, extension or start hook failed at the start, or the actor system later"},
      {kUsage, "unknown flag, command or token name"},
      {kPlugin, "a plugin or a descriptor set is invalid, or does not fit the stored data"},
      {kUnavailable, "a server that the node needs does not respond: `config check --connect`"},
      {kInternal, "a violated invariant: a bug in goaktd; the stack is in the log"},
      {kOsRefusal, "a configured address is in use, or another system call failed"},
      {kNoDataDirectory, "data.dir cannot be written, or another node uses it"},
      {kIo, "a file, such as the log file, cannot be written"},
      {kBootstrap, "joining the cluster timed out; a retry may succeed"},
      {kPermission, "permission denied for a file or socket"},
      {kConfiguration, "the configuration is invalid; every error was printed"},
      {kQuorumLost, "the quorum was lost for longer than shutdown.exit-on-quorum-loss"},
      {kNotClean, "stopped, but some actors did not stop in time, or a stop hook failed"},
      {kNotDrained, "stopped, but the drain did not move all actors or deliver all tells"},
      {kInterrupted, "ended at once by a third INT"},
      {kTerminated, "ended at once by a third TERM"},
  };
  return kMeanings;
}

}  // namespace goakt::daemon
