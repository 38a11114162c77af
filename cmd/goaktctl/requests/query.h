#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace goaktctl {

// Builds a request target with query parameters, such as "/v1/actors?prefix=a&limit=10". Values are
// percent-encoded; empty values are omitted.
class Query {
 public:
  explicit Query(std::string target);

  Query& add(std::string_view key, std::string_view value);
  Query& add(std::string_view key, std::int64_t value);
  // Adds "key=true" if `on`.
  Query& add_switch(std::string_view key, bool on);

  const std::string& target() const { return target_; }

 private:
  std::string target_;
  bool is_first_;
};

// Returns "/v1/actors/NAME" followed by `rest`. The name may be a path ("parent/child"), the output
// of `-o name` ("actor/order-7") or an address (goakt://SYSTEM@HOST:PORT/[PARENT/]NAME), which also
// selects the node. Nodes accept the short name of a child in GET requests if it is unambiguous.
std::string actor_target(std::string_view name, std::string_view rest = {});
// Returns true if the name is such an address.
bool is_actor_address(std::string_view name);
// As actor_target, but the name must be exact. For requests that are repeated: when the actor has
// stopped, its name must not find the child of another one.
std::string exact_actor_target(std::string_view name);
// Returns "/v1/grains/KIND/NAME" followed by `rest`. Requires a slash in the id.
std::string grain_target(std::string_view id, std::string_view rest = {});
// Returns true for "grain/KIND/NAME".
bool is_grain_text(std::string_view name);
// As grain_target for such a text, and as actor_target for any other.
std::string receiver_target(std::string_view name, std::string_view rest = {});
// Returns "FOLDER/ID" followed by `rest`, with the id encoded: "/v1/operations/op-1/cancel".
std::string item_target(std::string_view folder, std::string_view id, std::string_view rest = {});

// Reads a value that may be a word of `-o name`, for a flag with this Flag::completes. Decodes
// "grain%/cart/a%20b" to "grain/cart/a b", and removes a noun that tells the command nothing:
// "kind/cart" becomes "cart". Any other value is literal.
std::string from_name_word(std::string_view source, std::string word);

// Returns the nodes in values such as "n1,node/n2", as the admin API takes them. It is the node of
// the endpoint that finds the member for a name, an id, an address, "leader" or "self".
std::vector<std::string> node_names(std::span<const std::string> values);

// Remove the prefix that `-o name` prints, so that every command accepts its output:
// "actor/order-7" becomes "order-7".
std::string_view plain_name(std::string_view name);
std::string_view plain_id(std::string_view noun, std::string_view id);
// The same for a grain, unless "grain" is its kind.
std::string_view plain_grain_id(std::string_view id);
// As plain_name, but "grain/KIND/NAME" becomes the name of the grain's actor, and "grain/KIND" that
// of the parent of these.
std::string actor_or_grain(std::string_view name);

}  // namespace goaktctl
