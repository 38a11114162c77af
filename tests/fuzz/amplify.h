#pragma once

#include <cstddef>
#include <string>
#include <string_view>

namespace fuzz {

// Repeats each slice between two backquotes until the result has nearly `size` bytes. All slices
// are repeated equally often, so that "`[``]`" is nested correctly. Within a slice, each "#"
// becomes the number of the repetition, so that "`\"#\":0,`" has distinct keys.
std::string amplify(std::string_view pattern, std::size_t size);

}  // namespace fuzz
