#include "goakt/durable/storage/net_effects.h"

#include <algorithm>
#include <cstddef>
#include <map>
#include <set>
#include <string_view>
#include <utility>

namespace goakt::storage {

std::vector<NetEffect> net_effects(std::span<const Effect> effects) {
  using Op = Effect::Op;
  std::vector<NetEffect> net;
  net.reserve(effects.size());
  using Key = std::pair<RowKind, std::string_view>;
  bool are_all_forgotten_later = false;
  std::set<Key> forgotten_later;
  std::map<Key, std::size_t> set_later;  // with the index in `net`
  for (auto effect = effects.rbegin(); effect != effects.rend(); ++effect) {
    const Key key(effect->kind, effect->key);
    const bool sets = effect->op == Op::remind || effect->op == Op::remind_at;
    if ((sets || effect->op == Op::forget) &&
        (are_all_forgotten_later || forgotten_later.contains(key)))
      continue;
    if (sets) set_later[key] = net.size();
    if (effect->op == Op::forget) {
      are_all_forgotten_later = effect->forgets_all();
      forgotten_later.insert(key);
      if (const auto successor = set_later.find(key); successor != set_later.end()) {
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
