#include "output/losses.h"

#include "output/text.h"

#include <span>

namespace goaktctl {

namespace {

std::vector<std::string> lines_of_losses(std::span<const goakt::Json> losses,
                                         const char* if_certain, const char* otherwise) {
  std::vector<std::string> lines;
  for (const goakt::Json& loss : losses)
    lines.push_back((loss.is_true("certain") ? if_certain : otherwise) +
                    printable(loss.text("summary")));
  return lines;
}

}  // namespace

std::vector<std::string> planned_loss_lines(const goakt::Json& plan) {
  return lines_of_losses(plan.items("detail.losses"), "would lose ", "may lose ");
}

std::vector<std::string> loss_lines(const goakt::Json& operation) {
  return lines_of_losses(operation.items("result.losses"), "lost ", "may have lost ");
}

}  // namespace goaktctl
