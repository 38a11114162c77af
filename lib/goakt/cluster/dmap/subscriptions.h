#pragma once

#include "goakt/base/export.h"

#include <cstddef>
#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <vector>

namespace goakt::dmap {

// Keeps track of which clients have subscribed to which publish/subscribe channels on one member of
// the distributed map. Not thread-safe.
class GOAKT_INTERNAL_API Subscriptions {
 public:
  // Gets encoded replies. Its address identifies the subscriber. It must not subscribe or
  // unsubscribe anybody during the call.
  using Send = std::function<void(std::string_view bytes)>;

  // These return true if that changed anything. `send` must exist until remove().
  bool subscribe(const std::string& channel, const Send* send);
  bool unsubscribe(const std::string& channel, const Send* send);
  // The same for all channels that match a pattern, in which `*` stands for any text, `?` for one
  // byte, and `\` precedes a literal character.
  bool subscribe_pattern(const std::string& pattern, const Send* send);
  bool unsubscribe_pattern(const std::string& pattern, const Send* send);
  // Ends all subscriptions of `send`.
  void remove(const Send* send);

  // Returns the number of subscribers that got the message.
  std::size_t publish(std::string_view channel, std::string_view message) const;

  // Returns the channels with subscribers that match the pattern, or all if it is empty.
  std::vector<std::string> channels(std::string_view pattern) const;
  std::size_t subscribers(const std::string& channel) const;

  std::size_t patterns() const noexcept { return patterns_.size(); }

 private:
  std::map<std::string, std::vector<const Send*>, std::less<>> channels_;
  std::map<std::string, std::vector<const Send*>, std::less<>> patterns_;
};

}  // namespace goakt::dmap
