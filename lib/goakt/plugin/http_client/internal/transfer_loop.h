#pragma once

#include "goakt/base/result.h"
#include "goakt/plugin/http_client/internal/connection_pools.h"
#include "goakt/plugin/http_client/internal/host_names.h"
#include "goakt/plugin/http_client/internal/transfer.h"

#include <cstddef>
#include <curl/curl.h>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <thread>
#include <unordered_map>
#include <vector>

namespace goakt::http_client {

// The thread that performs the HTTP requests of all activities, with libcurl's multi interface. It
// waits in epoll, so the cost of an event does not depend on the number of open requests. Its
// public functions are thread-safe.
class TransferLoop {
 public:
  // Error: overloaded if the process has no descriptor or thread left.
  [[nodiscard]] static Result<std::unique_ptr<TransferLoop>> open();

  // Requires: each transfer has been passed to dispose().
  ~TransferLoop();

  // Runs a transfer. The caller keeps it, until it calls dispose().
  void add(Transfer& transfer);
  // Aborts a transfer, unless it has ended, and destroys it.
  void dispose(std::unique_ptr<Transfer> transfer);

 private:
  class Inbox;

  struct Unresolved {
    Transfer* transfer;
    std::string name;  // of its server or its proxy
  };

  TransferLoop();

  void run();
  void wait_and_transfer();
  void report_finished();
  void run_timers();
  static int watch(CURL*, curl_socket_t socket, int interest, void* self, void*);

  void admit(Transfer& transfer);
  void connect(Transfer& transfer);
  std::optional<Addresses> addresses_or_wait(Transfer& transfer, const std::string& host);
  void on_lookup(const std::string& name, const Result<Addresses>& addresses);
  void reject(Transfer& transfer, Error error);
  void remove(Transfer& transfer);

  const std::shared_ptr<Inbox> inbox_;  // shared with the threads of lookups
  const int epoll_;
  const std::size_t max_transfers_;
  CURLM* const multi_;
  HostNames names_;
  ConnectionPools pools_;
  TimePoint next_sweep_{};              // of the pools
  std::vector<Unresolved> unresolved_;  // in the order of their arrival
  // The admitted transfers, with the pools of those that libcurl runs.
  std::unordered_map<Transfer*, std::optional<ConnectionPools::Lease>> admitted_;
  std::map<std::string, std::size_t> admitted_of_server_;
  std::map<std::string, std::size_t> admitted_of_kind_;
  bool is_stopped_ = false;
  std::thread thread_;
};

}  // namespace goakt::http_client
