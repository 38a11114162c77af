#include "requests/query.h"

#include "goakt/base/formats/percent_encoding.h"
#include "goakt/base/formats/plain_text.h"
#include "goakt/base/grain_id.h"
#include "output/text.h"

#include <algorithm>

namespace goaktctl {

namespace {

constexpr std::string_view kScheme = "goakt://";

}  // namespace

Query::Query(std::string target)
    : target_(std::move(target)), is_first_(target_.find('?') == std::string::npos) {}

Query& Query::add(std::string_view key, std::string_view value) {
  if (value.empty()) return *this;
  target_.append(is_first_ ? "?" : "&")
      .append(key)
      .append("=")
      .append(goakt::percent_encode(value));
  is_first_ = false;
  return *this;
}

Query& Query::add(std::string_view key, std::int64_t value) {
  return add(key, std::to_string(value));
}

Query& Query::add_switch(std::string_view key, bool on) {
  return add(key, on ? "true" : "");
}

std::string actor_target(std::string_view name, std::string_view rest) {
  name = plain_name(name);
  std::string_view node;
  if (name.starts_with(kScheme)) {
    std::string_view address = name.substr(kScheme.size());
    const auto slash = address.find('/');
    const auto at = address.substr(0, slash).find('@');
    if (slash != std::string_view::npos && at != std::string_view::npos) {
      node = address.substr(at + 1, slash - at - 1);
      name = address.substr(slash);
    }
  }
  Query query(item_target("/v1/actors", name, rest));
  return query.add("node", node).target();
}

bool is_actor_address(std::string_view name) {
  return plain_name(name).starts_with(kScheme);
}

std::string exact_actor_target(std::string_view name) {
  name = plain_name(name);
  return actor_target((name.starts_with(kScheme) ? "" : "/") + std::string(name));
}

std::string from_name_word(std::string_view source, std::string word) {
  if (!source.starts_with('@') || source == "@file" || source == "@directory") return word;
  const std::string_view noun = source.substr(1);
  // This is the path that `tree` shows, and that Akka uses.
  constexpr std::string_view kUserPath = "/user/";
  if (noun == "actor" || noun == "receiver" || noun == "target" || noun == "quarantined")
    if (const auto path = plain_name(word); path.starts_with(kUserPath) && path != kUserPath)
      return "actor/" + std::string(path.substr(kUserPath.size()));
  // These ids may begin with any text, so only their own noun is a prefix.
  constexpr std::string_view kFreeText[] = {"context", "data", "schedule", "topic"};
  const std::string head = word.substr(0, word.find('/'));
  const bool is_marked = std::ranges::count(kFreeText, noun) != 0 ? head == std::string(noun) + '%'
                                                                  : head.ends_with('%');
  if (std::string id;
      is_marked && head != word && goakt::percent_decode(word.substr(head.size()), id))
    word = head.substr(0, head.size() - 1) + id;
  constexpr std::string_view kBare[] = {"context",  "cursor", "data", "deadletter",
                                        "kind",     "metric", "node", "op",
                                        "schedule", "topic",  "type"};
  const std::string_view id = plain_id(noun, word);
  return std::ranges::count(kBare, noun) != 0 && !id.empty() ? std::string(id) : word;
}

std::vector<std::string> node_names(std::span<const std::string> values) {
  std::vector<std::string> names;
  for (const std::string& list : values)
    for (std::string& word : goakt::split_list(list))
      names.push_back(from_name_word("@node", std::move(word)));
  return names;
}

std::string_view plain_name(std::string_view name) {
  return plain_id("actor", name);
}

std::string_view plain_id(std::string_view noun, std::string_view id) {
  if (id.starts_with(noun) && id.substr(noun.size()).starts_with('/'))
    id.remove_prefix(noun.size() + 1);
  return id;
}

std::string_view plain_grain_id(std::string_view id) {
  return std::ranges::count(id, '/') > 1 ? plain_id("grain", id) : id;
}

bool is_grain_text(std::string_view name) {
  return plain_grain_id(name) != name;
}

std::string grain_target(std::string_view given, std::string_view rest) {
  const std::string_view id = plain_grain_id(given);
  const auto slash = id.find('/');
  return item_target(item_target("/v1/grains", id.substr(0, slash)), id.substr(slash + 1), rest);
}

std::string receiver_target(std::string_view name, std::string_view rest) {
  return is_grain_text(name) ? grain_target(name, rest) : actor_target(name, rest);
}

std::string actor_or_grain(std::string_view name) {
  const std::string_view id = plain_id("grain", name);
  if (id == name) return std::string(plain_name(name));
  if (id.find('/') == std::string_view::npos)
    return std::string(goakt::GrainId::kPathPrefix).append(id);
  const goakt::GrainId grain(id);
  return grain.validate() ? grain.path() : std::string(name);
}

std::string item_target(std::string_view folder, std::string_view id, std::string_view rest) {
  return std::string(folder) + "/" + goakt::percent_encode(id) + std::string(rest);
}

}  // namespace goaktctl
