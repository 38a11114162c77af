#pragma once

#include "tests/simulation/map/node.h"
#include "tests/simulation/world.h"

#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

namespace sim::failover {

// Looks into the memory of all members of the map, to tell an entry whose copies were lost through
// a fault from one that a node has removed or replaced.
class RecordCopies {
 public:
  using Ids = std::set<MachineId>;

  // Notes which members have the records of these actors, and the sessions of their owners.
  void update(const std::vector<std::string>& names,
              const std::map<MachineId, map::Node*>& members);
  // The process has ended, and its copies are gone.
  void on_exit(MachineId id);

  void clear() { entries_.clear(); }

  // Returns the keys of the entries of which these members have no copy.
  std::set<std::string> lost_for(const std::vector<MachineId>& members) const;

 private:
  struct Copies {
    Ids holders;
    // A holder has got another value. The remaining copies are outdated.
    bool is_replaced = false;
  };

  using Values = std::map<MachineId, std::string>;

  void update(const std::string& key, const Values& values);

  // By key and value.
  std::map<std::string, std::map<std::string, Copies>> entries_;
};

}  // namespace sim::failover
