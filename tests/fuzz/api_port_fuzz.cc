// Sends amplified requests to the port of the API for applications, with a budget for each.

#include "tests/fuzz/driver.h"
#include "tests/fuzz/ports.h"

#include <cstddef>
#include <cstdint>

namespace api_port_fuzz {

int test_input(const std::uint8_t* data, std::size_t size) {
  fuzz::fuzz_port(fuzz::Port::api, {reinterpret_cast<const char*>(data), size});
  return 0;
}

const fuzz::Registration registration("api_port", test_input);

}  // namespace api_port_fuzz
