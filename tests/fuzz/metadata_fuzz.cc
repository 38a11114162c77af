// Every block that can be parsed is written to a block with the same contents.

#include "goakt/actor/message/context.h"
#include "goakt/remote/wire/metadata.h"
#include "tests/fuzz/driver.h"

#include <cstdint>
#include <string>
#include <string_view>

namespace metadata_fuzz {

using goakt::wire::Metadata;

using fuzz::require;

int test_input(const std::uint8_t* data, std::size_t size) {
  const std::string_view block(reinterpret_cast<const char*>(data), size);
  const auto metadata = Metadata::parse(block);
  if (!metadata) {
    require(!metadata.error().message().empty());
    return 0;
  }
  const auto length = metadata->size();
  require(length.has_value() && *length <= block.size());
  std::string again(*length, '\0');
  require(metadata->write(again.data()) == again.data() + again.size());
  require(again == block.substr(0, again.size()));
  const auto context = goakt::wire::context_of(metadata->headers);
  require(static_cast<bool>(context) == !metadata->headers.empty());
  for (const auto& header : metadata->headers)
    require(goakt::wire::find_header(metadata->headers, header.key) != nullptr);
  return 0;
}

const fuzz::Registration registration("metadata", test_input);

}  // namespace metadata_fuzz
