#include "commands/line_batcher.h"

#include "goakt/config/admin_limits.h"

#include <algorithm>

namespace goaktctl {

void LineBatcher::finish() {
  if (!pending_.empty() && pending_.back() != '\n') pending_.push_back('\n');
}

std::optional<Batch> LineBatcher::take(bool partial) {
  bool is_full = false;
  while (!is_full) {
    const auto feed = pending_.find('\n', searched_);
    if (feed == std::string::npos) {
      searched_ = pending_.size();
      break;
    }
    if (feed + 1 > limits_.bytes && lines_ != 0) {
      is_full = true;  // this line begins the next batch
      break;
    }
    scanned_ = searched_ = feed + 1;
    ++lines_;
    is_full = lines_ >= limits_.lines || scanned_ >= limits_.bytes;
  }
  if (lines_ == 0 || !(is_full || partial)) return std::nullopt;
  Batch batch{pending_.substr(0, scanned_), next_line_, lines_};
  next_line_ += lines_;
  pending_.erase(0, scanned_);
  searched_ -= scanned_;
  scanned_ = 0;
  lines_ = 0;
  return batch;
}

std::size_t next_batch_lines(std::size_t lines, std::chrono::duration<double> took) {
  constexpr double kSeconds = 0.5;
  const double fitting = static_cast<double>(lines) * kSeconds / std::max(took.count(), 1e-6);
  return static_cast<std::size_t>(std::clamp(fitting,
                                             static_cast<double>(LineBatcher::Limits().lines),
                                             static_cast<double>(goakt::config::kMaxMessageLines)));
}

}  // namespace goaktctl
