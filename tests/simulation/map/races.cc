#include "tests/simulation/map/races.h"

#include "goakt/cluster/dmap/entry.h"
#include "goakt/cluster/dmap/hash.h"
#include "goakt/cluster/dmap/member.h"
#include "goakt/cluster/dmap/routing_table.h"
#include "tests/simulation/world.h"

#include <chrono>
#include <functional>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <utility>
#include <vector>

namespace sim::map {

namespace {

namespace dmap = goakt::dmap;

dmap::Reply bulk(std::string text) {
  return {.kind = dmap::Reply::Kind::bulk, .text = std::move(text)};
}

// A member of a map with one partition, which it owns at first, and one entry. The other member is
// the coordinator.
class ScriptedMember final : public dmap::Peers {
 public:
  const dmap::MemberRecord other = dmap::MemberRecord::make("other:1", 2, "{}");
  const dmap::MemberRecord self = dmap::MemberRecord::make("self:1", 3, "{}");

  // The replies of the other member, by command. Its copies are empty unless a test changes them.
  std::map<std::string, dmap::Reply, std::less<>> replies{
      {"goaktd.compare", bulk(std::string(8, '\0'))}};
  // The keys that it was asked to remove.
  std::set<std::string> removed;

  ScriptedMember() {
    member_.set_members({other});
    member_.start();
    send_table({self}, other);
    request({"dm.put", "map", "key", "old"});
  }

  void call(const std::string&, std::string bytes, Duration, Done done) override {
    calls_.emplace_back(std::move(bytes), std::move(done));
  }

  void disconnect(const std::string&) override {}

  // Returns the reply, or nothing if it takes longer. Reads of the other member's entries fail, and
  // transfers to it remain open.
  std::string request(const dmap::Arguments& arguments) {
    const auto reply = std::make_shared<std::string>();
    member_.execute(arguments, *reply, [reply](std::string later) { *reply = std::move(later); });
    for (int step = 0; step < 4; ++step) {
      clock_.advance(std::chrono::milliseconds(50));
      member_.tick();
      for (auto& [bytes, done] : std::exchange(calls_, {})) {
        dmap::Arguments words;
        if (!dmap::parse_request(bytes, words)) throw Violation("protocol", bytes);
        if (words[0] == "dm.delentry") removed.emplace(words[2]);
        if (const auto scripted = replies.find(words[0]); scripted != replies.end())
          done(scripted->second);
        else if (bytes.find("movefragment") != std::string::npos)
          transfer_ = std::move(done);
        else if (bytes.find("getentry") != std::string::npos)
          done(goakt::fail(goakt::ErrorCode::request_timeout));
        else
          done(ok());
      }
    }
    return *reply;
  }

  void send_table(std::vector<dmap::MemberRecord> owners, const dmap::MemberRecord& coordinator,
                  std::vector<dmap::MemberRecord> backups = {}) {
    table_ = dmap::RoutingTable{{{std::move(owners), std::move(backups)}}}.encode(0, false);
    request({"internal.node.updaterouting", table_, std::to_string(coordinator.id)});
  }

  void accept_transfer() {
    if (!transfer_) throw Violation("place", "the former owner does not send its entry");
    std::exchange(transfer_, nullptr)(ok());
  }

  dmap::Member& member() { return member_; }

  dmap::PartitionStatus partition() const { return member_.status().partitions.front(); }

 private:
  // The text is the reply to goaktd.epoch.
  dmap::Reply ok() const { return bulk(std::to_string(dmap::xxh64(table_))); }

  goakt::FakeClock clock_;
  std::string table_;
  std::vector<std::pair<std::string, Done>> calls_;
  Done transfer_;
  dmap::Member member_{{.partitions = 1, .replicas = 1}, self, *this, clock_};
};

void former_owner_does_not_respond() {
  ScriptedMember one;
  one.send_table({one.other, one.self}, one.other);
  if (!one.request({"dm.get", "map", "elsewhere"}).starts_with("-READQUORUM"))
    throw Violation("entry", "a key is reported as missing although a former owner may have it");
}

void partition_returns_during_transfer() {
  ScriptedMember one;
  one.send_table({one.self, one.other}, one.other);
  one.send_table({one.self}, one.other);
  one.accept_transfer();
  if (one.partition().primary_entries != 1)
    throw Violation("entry", "the owner has removed an entry because it had sent it before");
}

void entry_changes_during_transfer() {
  ScriptedMember one;
  one.send_table({one.self, one.other}, one.other);
  one.send_table({one.self}, one.other);
  one.request({"dm.put", "map", "key", "new"});
  one.send_table({one.self, one.other}, one.other);
  one.accept_transfer();
  if (one.partition().primary_entries != 1)
    throw Violation("entry", "an entry was removed although only its old value has been sent");
}

void backup_has_missed_a_removal() {
  using Kind = dmap::Reply::Kind;
  ScriptedMember one;
  one.replies["internal.node.movefragment"] = bulk("OK");
  one.replies["internal.node.lengthofpart"] = {.kind = Kind::integer, .integer = 0};
  one.send_table({one.self}, one.other, {one.other});
  one.request({"ping"});
  // The backup is written again because it refuses an entry, and has one that the owner has not.
  one.replies["dm.putentry"] = {.kind = Kind::error, .text = "ERR"};
  one.replies["internal.node.lengthofpart"].integer = 2;
  one.replies["goaktd.maps"] = {.kind = Kind::array, .items = {bulk("map")}};
  one.replies["goaktd.fetch"] = {.kind = Kind::array,
                                 .items = {bulk("0"), bulk(dmap::Entry{.key = "gone"}.encode())}};
  one.request({"dm.put", "map", "key", "new"});
  for (int step = 0; step < 20; ++step) one.request({"ping"});
  if (one.removed != std::set<std::string>{"gone"})
    throw Violation("place", "a backup keeps an entry that the owner has removed");
}

void table_waits_for_its_coordinator() {
  ScriptedMember one;
  const auto oldest = dmap::MemberRecord::make("oldest:1", 1, "{}");
  one.send_table({oldest}, oldest);
  one.send_table({one.self}, one.other);
  one.member().set_members({oldest, one.other});
  one.request({"ping"});
  if (one.partition().owners != std::vector{one.self.name})
    throw Violation("place", "a routing table has replaced one that arrived later");
}

}  // namespace

void play_races() {
  former_owner_does_not_respond();
  partition_returns_during_transfer();
  entry_changes_during_transfer();
  backup_has_missed_a_removal();
  table_waits_for_its_coordinator();
}

}  // namespace sim::map
