#pragma once

#include "goakt/actor/extension.h"
#include "goakt/actor/pid.h"
#include "goakt/base/export.h"
#include "goakt/base/result.h"

#include <memory>
#include <string>
#include <string_view>

namespace goakt {
class ActorSystem;
}

namespace goakt::remote {

// The extension through which actors get handles to actors on other nodes:
//
//   if (const auto nodes = remote::RemoteNodes::of(ctx.system()))
//     if (const auto till = nodes->pid_of("goakt://shop@10.0.0.4:50052/till")) ctx.watch(*till);
//
// goaktd registers it if remoting is enabled. Thread-safe.
class GOAKT_API RemoteNodes : public Extension {
 public:
  // The id under which the extension is registered. of() looks it up.
  static constexpr std::string_view kId = "goakt-remoting";

  // Returns null if remoting is disabled on this node.
  static std::shared_ptr<RemoteNodes> of(const ActorSystem& system);

  // Returns a handle for the address, without checking that the actor exists. Does not block.
  // Errors: those of an invalid address; remoting_disabled before remoting has started and after
  // it has stopped.
  [[nodiscard]] virtual Result<Pid> pid_of(std::string_view address) const = 0;

  std::string id() const override { return std::string(kId); }
};

}  // namespace goakt::remote
