#include "goakt/durable/storage/net_effects.h"

#include <algorithm>
#include <cstddef>
#include <map>
#include <set>
#include <string_view>

namespace goakt::storage {

std::vector<NetEffect> net_effects(std::span<const Effect> effects) {
  using Op = Effect::Op;
  std::vector<NetEffect> net;
  net.reserve(effects.size());
  std::set<std::string_view> forgotten_later;
  std::map<std::string_view, std::size_t> set_later;  // with the index in `net`
  for (auto effect = effects.rbegin(); effect != effects.rend(); ++effect) {
    const bool sets = effect->op == Op::remind || effect->op == Op::remind_at;
    if ((sets || effect->op == Op::forget) &&
        (forgotten_later.contains(effect->key) || forgotten_later.contains("")))
      continue;
    if (sets) set_later[effect->key] = net.size();
    if (effect->op == Op::forget) {
      forgotten_later.insert(effect->key);
      if (const auto successor = set_later.find(effect->key); successor != set_later.end()) {
        net[successor->second].replaces = true;
        continue;
      }
    }
    net.push_back({&*effect});
  }
  std::ranges::reverse(net);
  std::ranges::stable_partition(net, [](const NetEffect& one) {
    const Op op = one.effect->op;
    return op == Op::done || op == Op::fail || op == Op::give_up;
  });
  return net;
}

}  // namespace goakt::storage
