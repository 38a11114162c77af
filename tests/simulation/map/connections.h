#pragma once

#include "goakt/cluster/dmap/member.h"
#include "goakt/cluster/dmap/peers.h"
#include "tests/simulation/addresses.h"
#include "tests/simulation/world.h"

#include <cstddef>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace sim::map {

namespace dmap = goakt::dmap;

// The port of the map. Gossip has port 0.
inline constexpr Port kMapPort = 1;

// The connections of one member of the map to others, and theirs to it. Each connection carries one
// request at a time, as those of Olric do, so requests can overtake each other.
class Connections final : public dmap::Peers {
 public:
  Connections(World& world, MachineId self) : world_(world), self_(self) {}

  void call(const std::string& address, std::string request, Duration timeout, Done done) override;
  void disconnect(const std::string& address) override;

  // Ends calls that have taken too long. Call it every 50 ms.
  void tick();

  // Returns the number of calls that have not ended.
  std::size_t open_calls() const;

  // Inputs of the machine.
  static bool owns(StreamId stream) { return stream > kFirstStream; }

  StreamId accepted();
  void opened(StreamId stream);
  void received(StreamId stream, std::string_view bytes, dmap::Member& member);
  void closed(StreamId stream);

 private:
  // Above those of names::StoreClient.
  static constexpr StreamId kFirstStream = StreamId{1} << 41;

  struct Call {
    std::string request;
    TimePoint limit;
    Done done;
  };

  // A connection to another member, which is idle if it has no call.
  struct Connection {
    std::string address;
    bool is_open = false;
    std::string received = {};
    std::optional<Call> call = {};
  };

  // Lets the call of the connection fail.
  void end(Connection& connection, goakt::ErrorCode why);
  // Closes the connections for which the condition holds.
  template <class Condition>
  void close_if(Condition condition, goakt::ErrorCode why);

  World& world_;
  const MachineId self_;
  StreamId last_stream_ = kFirstStream;
  std::map<StreamId, Connection> outbound_;

  // A connection from another member.
  struct Caller {
    // An incomplete request.
    std::string received;
  };

  std::map<StreamId, std::shared_ptr<Caller>> inbound_;
  // Calls that have failed. Their callbacks must not run inside a call of the member.
  std::vector<std::pair<Done, goakt::ErrorCode>> failed_;
};

}  // namespace sim::map
