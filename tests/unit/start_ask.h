#pragma once

#include "goakt/actor/system.h"
#include "goakt/base/async/completion.h"

#include <memory>
#include <utility>

namespace goakt {

// Asks without waiting, so that a test can act before it reads the reply.
inline std::shared_ptr<Completion<Message>> start_ask(const Pid& to, Message message,
                                                      Duration timeout) {
  return Completion<Message>::of([&](Callback<Message> done) {
    to.system()->ask_async<Message>(to, std::move(message), timeout, std::move(done));
  });
}

}  // namespace goakt
