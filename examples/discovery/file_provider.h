#pragma once

#include <goakt/cluster/discovery/cancellation.h>
#include <goakt/cluster/discovery/provider.h>

#include <fstream>
#include <iterator>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace example {

// Finds the members whose gossip addresses are in a file, one on each line. Another program, such
// as a deployment tool, keeps the file up to date. A plugin registers it with
//
//   plugin.discovery_provider("file", example::file_from_settings);
class FileProvider final : public goakt::discovery::Provider {
 public:
  explicit FileProvider(std::string path) : path_(std::move(path)) {}

  std::string_view name() const override { return "file"; }

  goakt::Result<std::vector<std::string>> find(goakt::Duration) override {
    std::ifstream file(path_);
    if (!file) return goakt::fail(goakt::ErrorCode::unreachable, "cannot read " + path_);
    using Words = std::istream_iterator<std::string>;
    return std::vector<std::string>(Words(file), Words());
  }

  // Nothing reports a change of the file, so it is read again after the timeout.
  void wait_for_change(goakt::Duration timeout) override { cancellation_.sleep(timeout); }

  void cancel() override { cancellation_.cancel(); }

  bool publishes() const override { return false; }

  goakt::Status publish(goakt::Duration) override { return {}; }

  goakt::Status remove(goakt::Duration) override { return {}; }

 private:
  const std::string path_;
  goakt::discovery::Cancellation cancellation_;
};

inline goakt::Result<std::unique_ptr<goakt::discovery::Provider>> file_from_settings(
    const goakt::discovery::Self&, const goakt::config::Settings& settings) {
  GOAKT_TRY(std::string path, goakt::discovery::option(settings, "path"));
  return std::make_unique<FileProvider>(std::move(path));
}

}  // namespace example
