#include "goakt/node/stages.h"

#include "goakt/base/errors.h"

namespace goakt::node {

Stages::~Stages() {
  static_cast<void>(stop());
}

Status Stages::start(std::initializer_list<Stage> stages) {
  for (const Stage& stage : stages) {
    if (stage.name.empty()) continue;
    log_.debug("starting a stage", {{"stage", stage.name}});
    GOAKT_CHECK(stage.start());
    started_.push_back(stage);
  }
  return {};
}

Status Stages::stop() {
  Status all;
  while (!started_.empty()) {
    const Stage stage = std::move(started_.back());
    started_.pop_back();
    log_.debug("stopping a stage", {{"stage", stage.name}});
    errors::add(all, stage.stop());
  }
  return all;
}

}  // namespace goakt::node
