#include "goakt/cluster/dmap/subscriptions.h"

#include "goakt/cluster/dmap/resp.h"

#include <algorithm>

namespace goakt::dmap {

namespace {

using Subscribers = std::vector<const Subscriptions::Send*>;
using SubscribersByName = std::map<std::string, Subscribers, std::less<>>;

bool add_subscriber(SubscribersByName& names, const std::string& name,
                    const Subscriptions::Send* send) {
  Subscribers& subscribers = names[name];
  if (std::ranges::find(subscribers, send) != subscribers.end()) return false;
  subscribers.push_back(send);
  return true;
}

bool remove_subscriber(SubscribersByName& names, const std::string& name,
                       const Subscriptions::Send* send) {
  const auto found = names.find(name);
  if (found == names.end() || std::erase(found->second, send) == 0) return false;
  if (found->second.empty()) names.erase(found);
  return true;
}

std::size_t send_to_all(const Subscribers& subscribers, std::string_view bytes) {
  for (const auto* const send : subscribers) (*send)(bytes);
  return subscribers.size();
}

// Matches in at most quadratic time. One position to return to is enough, because a later '*' can
// match whatever an earlier one could.
bool matches_pattern(std::string_view pattern, std::string_view text) {
  std::size_t p = 0;
  std::size_t t = 0;
  std::size_t after_star = pattern.npos;
  std::size_t star_end = 0;  // of the text that the last '*' matches
  while (t < text.size()) {
    if (p < pattern.size() && pattern[p] == '*') {
      after_star = ++p;
      star_end = t;
      continue;
    }
    const std::size_t literal = p + (pattern.substr(p, 1) == "\\" ? 1 : 0);
    if (literal < pattern.size() &&
        (pattern[literal] == text[t] || (literal == p && pattern[p] == '?'))) {
      p = literal + 1;
      ++t;
    } else if (after_star != pattern.npos) {
      p = after_star;
      t = ++star_end;
    } else {
      return false;
    }
  }
  return pattern.find_first_not_of('*', p) == pattern.npos;
}

}  // namespace

bool Subscriptions::subscribe(const std::string& channel, const Send* send) {
  return add_subscriber(channels_, channel, send);
}

bool Subscriptions::unsubscribe(const std::string& channel, const Send* send) {
  return remove_subscriber(channels_, channel, send);
}

bool Subscriptions::subscribe_pattern(const std::string& pattern, const Send* send) {
  return add_subscriber(patterns_, pattern, send);
}

bool Subscriptions::unsubscribe_pattern(const std::string& pattern, const Send* send) {
  return remove_subscriber(patterns_, pattern, send);
}

void Subscriptions::remove(const Send* send) {
  for (auto* const names : {&channels_, &patterns_}) {
    for (auto& [name, subscribers] : *names) std::erase(subscribers, send);
    std::erase_if(*names, [](const auto& name) { return name.second.empty(); });
  }
}

std::size_t Subscriptions::publish(std::string_view channel, std::string_view message) const {
  std::size_t count = 0;
  if (const auto found = channels_.find(channel); found != channels_.end())
    count += send_to_all(found->second, encode_request({"message", channel, message}));
  for (const auto& [pattern, subscribers] : patterns_)
    if (matches_pattern(pattern, channel))
      count += send_to_all(subscribers, encode_request({"pmessage", pattern, channel, message}));
  return count;
}

std::vector<std::string> Subscriptions::channels(std::string_view pattern) const {
  std::vector<std::string> channels;
  for (const auto& [channel, subscribers] : channels_)
    if (pattern.empty() || matches_pattern(pattern, channel)) channels.push_back(channel);
  return channels;
}

std::size_t Subscriptions::subscribers(const std::string& channel) const {
  const auto found = channels_.find(channel);
  return found == channels_.end() ? 0 : found->second.size();
}

}  // namespace goakt::dmap
