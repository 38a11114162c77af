#pragma once

#include "goakt/base/address.h"
#include "goakt/base/result.h"

#include <functional>
#include <optional>
#include <string>
#include <string_view>

namespace goakt::cluster {

// The interface through which name lookups find actors in the clusters of other datacenters. A name
// has the form NAME or NAME@DATACENTER. The implementation is in the folder datacenter/. No call
// blocks. Thread-safe.
class OtherClusters {
 public:
  OtherClusters() = default;
  OtherClusters(const OtherClusters&) = delete;
  OtherClusters& operator=(const OtherClusters&) = delete;
  virtual ~OtherClusters() = default;

  // Returns the name without its datacenter, or nothing if it names another one than this.
  virtual std::optional<std::string> local_name(const std::string& name) const = 0;
  // Calls `done` once, on any thread, possibly before it returns. Error: actor_not_found. Only if
  // the name has a datacenter, also the reasons why that one could not be searched.
  virtual void find(const std::string& name, std::function<void(Result<Address>)> done) = 0;
  // Returns what find() has found recently.
  virtual std::optional<Address> cached(const std::string& name) = 0;

  // Returns true if the remoting address HOST:PORT is that of a member of another datacenter.
  virtual bool has_node(std::string_view /*node*/) const { return false; }

  // Returns true if the actors of this datacenter have been told to move to another one.
  virtual bool is_evacuated() const { return false; }
};

}  // namespace goakt::cluster
