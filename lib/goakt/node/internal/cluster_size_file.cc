#include "goakt/node/internal/cluster_size_file.h"

#include "goakt/base/formats/read_file.h"
#include "goakt/base/replace_file.h"
#include "goakt/config/data_directory.h"
#include "goakt/config/node_keys.h"
#include "goakt/config/topology.h"

#include <chrono>
#include <filesystem>
#include <sstream>
#include <string>
#include <utility>

namespace goakt::node {

namespace {

constexpr std::chrono::milliseconds kVerdictPollInterval{500};

std::filesystem::path cluster_size_path(const config::Settings& settings) {
  std::string name = settings.get(config::kSystemName);
  if (config::topology_of(settings).is_datacenter)
    name += "." + settings.get(config::kDatacenterName);
  return config::data_directory(settings) + "/members-" + name + ".txt";
}

struct ClusterSizeFile {
  std::filesystem::path path;
  std::size_t size;
  std::weak_ptr<cluster::CurrentView> view;
  Executor executor;
  Logger log;
  bool awaits_verdict = false;

  void write(std::size_t members) {
    if (std::exchange(size, members) == members) return;
    if (const Status written = replace_data_file(path, std::to_string(members) + "\n"); !written)
      log.log(LogLevel::warn,
              "the size of the cluster was not saved in data.dir; after a restart, this node "
              "relies on discovery alone",
              written.error());
  }
};

void update_cluster_size(const std::shared_ptr<ClusterSizeFile>& file) {
  const auto current = file->view.lock();
  if (!current) return;
  const cluster::ClusterView view = current->get();
  // The members that a node has lost still belong to the cluster unless its own side has won.
  if (view.size() >= file->size || view.is_settled()) return file->write(view.size());
  if (std::exchange(file->awaits_verdict, true)) return;
  file->executor(kVerdictPollInterval, [file] {
    file->awaits_verdict = false;
    update_cluster_size(file);
  });
}

}  // namespace

std::size_t read_cluster_size(const config::Settings& settings) {
  std::size_t size = 0;
  return std::istringstream(read_text_file(cluster_size_path(settings)).value_or("")) >> size ? size
                                                                                              : 1;
}

void keep_cluster_size(const config::Settings& settings,
                       const std::shared_ptr<cluster::CurrentView>& view, Executor executor,
                       Logger log) {
  const auto file = std::make_shared<ClusterSizeFile>(
      ClusterSizeFile{cluster_size_path(settings), read_cluster_size(settings), view,
                      std::move(executor), std::move(log)});
  const auto update = [file] {
    file->executor(Duration::zero(), [file] { update_cluster_size(file); });
  };
  view->on_change(update);
  update();
}

}  // namespace goakt::node
