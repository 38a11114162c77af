#pragma once

#include "goakt/base/result.h"
#include "goakt/net/abandonable_pool.h"
#include "goakt/net/endpoint.h"

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace goakt::discovery {

// Converts the addresses that one discovery provider returns into IP endpoints, by looking up host
// names in DNS. The addresses are untrusted input, so the resolver limits its threads, its memory
// and the time for which resolve() blocks. A lookup that takes longer continues in the background.
// Until it finishes, the previous result for that host name is used. Only cancel() is thread-safe.
class AddressResolver {
 public:
  struct Resolved {
    std::vector<net::Endpoint> endpoints = {};
    // Why the first address without endpoints has none.
    std::optional<Error> error = {};
  };

  AddressResolver();

  // Looks up the host names again, and waits at most a second for them. `addresses` are HOST:PORT,
  // or HOST with `default_port`. If there are too many, they are reduced to a random sample.
  Resolved resolve(std::vector<std::string>& addresses, std::uint16_t default_port);

  // Ends the current and all future waits.
  void cancel();

 private:
  struct Names;

  const std::shared_ptr<Names> names_;  // shared with the lookups
  net::AbandonablePool pool_;
};

}  // namespace goakt::discovery
