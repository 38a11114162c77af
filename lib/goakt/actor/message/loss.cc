#include "goakt/actor/message/loss.h"

#include <algorithm>
#include <array>
#include <cstddef>
#include <utility>

namespace goakt {

std::string_view to_string(Loss::Kind kind) {
  constexpr std::array kWords = {"state", "child", "messages", "timer", "unknown"};
  return kWords[static_cast<std::size_t>(kind)];
}

std::vector<Loss> shorten(std::vector<Loss> losses) {
  constexpr std::ptrdiff_t kMaxNamed = 50;
  if (std::ssize(losses) <= kMaxNamed) return losses;
  const std::string top = losses.front().what.substr(0, losses.front().what.find('/'));
  std::array<std::uint64_t, 5> counts{};
  for (auto loss = losses.begin() + kMaxNamed; loss != losses.end(); ++loss)
    counts[static_cast<std::size_t>(loss->kind)] += loss->count;
  losses.erase(losses.begin() + kMaxNamed, losses.end());
  for (std::size_t kind = 0; kind < counts.size(); ++kind)
    if (counts[kind] != 0)
      losses.push_back({top, static_cast<Loss::Kind>(kind),
                        "further descendants, which are not listed", counts[kind]});
  return losses;
}

std::string describe_losses(const std::vector<Loss>& losses) {
  constexpr std::size_t kMaxDescribed = 5;
  constexpr std::array kSubjects = {"the state of ", "the child ", "messages for ", "a timer of ",
                                    "perhaps a part of "};
  std::string text;
  std::uint64_t others = 0;
  for (std::size_t i = 0; i < losses.size(); ++i) {
    const Loss& loss = losses[i];
    if (i >= kMaxDescribed) {
      others += loss.count;
      continue;
    }
    text.append(i == 0 ? "" : ", ").append(kSubjects[static_cast<std::size_t>(loss.kind)]);
    text.append(loss.what).append(" (").append(loss.reason).append(")");
  }
  return others == 0 ? text : text + " and " + std::to_string(others) + " more";
}

std::vector<Status> statuses_of(const std::vector<MoveResult>& results) {
  std::vector<Status> statuses;
  for (const auto& [status, losses] : results)
    statuses.push_back(status ? Status() : Status(unexpected(status.error().clone())));
  return statuses;
}

}  // namespace goakt
