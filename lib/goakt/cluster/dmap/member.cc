#include "goakt/cluster/dmap/member.h"

#include "goakt/cluster/dmap/events.h"
#include "goakt/cluster/dmap/hash.h"
#include "goakt/cluster/dmap/internal/balancer.h"
#include "goakt/cluster/dmap/internal/collector.h"
#include "goakt/cluster/dmap/internal/coordinator.h"
#include "goakt/cluster/dmap/internal/core.h"
#include "goakt/cluster/dmap/internal/key_service.h"
#include "goakt/cluster/dmap/internal/member_commands.h"
#include "goakt/cluster/dmap/internal/replies.h"
#include "goakt/cluster/dmap/subscriptions.h"

#include <algorithm>
#include <memory>
#include <optional>
#include <utility>

namespace goakt::dmap {

namespace {

using namespace internal;

// How long a routing table waits until gossip has reported the coordinator that sent it.
constexpr Duration kGossipDelay = std::chrono::seconds(1);
// How often a member without a routing table asks for one.
constexpr Duration kFetchInterval = std::chrono::seconds(1);
// The signature of no routing table.
constexpr std::uint64_t kNoEpoch = 0;
// Expired entries are removed at this interval.
constexpr Duration kExpiryInterval = std::chrono::seconds(10);
// That happens in steps of at most this time, and of about this many entries. The ticks of the
// balancer are more frequent, so a small map needs no others.
constexpr Duration kMaxExpiryStep = std::chrono::seconds(2);
constexpr std::size_t kEntriesPerExpiryStep = 1'000;

// A request that cannot be answered at once.
struct OpenRequest {
  explicit OpenRequest(Arguments received) : arguments(std::move(received)) {
    std::size_t size = 0;
    for (const std::string_view argument : arguments) size += argument.size();
    bytes.resize(size);
    char* to = bytes.data();
    for (std::string_view& argument : arguments) {
      argument = {to, argument.copy(to, argument.size())};
      to += argument.size();
    }
  }

  std::string bytes;
  // Refers to `bytes`.
  Arguments arguments;
  std::string reply;
  bool is_answered = false;
  Member::Later later;
  // Nothing if the caller always waits.
  std::optional<std::weak_ptr<const void>> caller;
};

void remove_expired(Partition::Maps& maps, WallTime now) {
  for (auto& [name, fragment] : maps) {
    if (!fragment.has_expiring()) continue;
    std::vector<std::pair<std::uint64_t, std::string>> expired;
    fragment.scan(0, fragment.size(), [&](std::uint64_t hash, const Entry& entry) {
      if (entry.is_expired(now)) expired.emplace_back(hash, entry.key);
    });
    for (const auto& [hash, key] : expired) fragment.erase(hash, key);
  }
  // Otherwise the names of maps would use up the room of the partition.
  std::erase_if(maps, [](const auto& map) { return map.second.empty(); });
}

// Returns the number of entries that remove_expired() visits.
std::size_t count_expiring(const Partition::Maps& maps) {
  std::size_t count = 0;
  for (const auto& [name, fragment] : maps)
    if (fragment.has_expiring()) count += fragment.size();
  return count;
}

}  // namespace

class Member::Impl {
 public:
  Impl(const Config& config, MemberRecord self, Peers& peers, Clock& clock)
      : core_(config, std::move(self), peers, clock) {
    core_.after_reply = [this] { request_tick(); };
  }

  ~Impl() { core_.scope->close(); }

  Impl(const Impl&) = delete;
  Impl& operator=(const Impl&) = delete;

  void set_members(std::vector<MemberRecord> others);
  void start();
  void tick();
  void leave(Duration timeout, std::function<void()> done);
  void hand_over(Duration timeout, std::function<void()> done);
  bool execute(const Arguments& arguments, std::string& reply, const Later& later,
               const std::shared_ptr<const void>& caller);
  MapStatus status() const;

  bool is_ready() const noexcept { return core_.is_ready(); }

  Subscriptions& subscriptions() noexcept { return subscriptions_; }

  void on_tick_needed(std::function<void(TimePoint)> request) {
    request_tick_ = std::move(request);
  }

 private:
  // Continues the coroutines, which may need a tick afterwards.
  void end_input();
  void request_tick();
  void expire_entries(TimePoint now);
  bool has_current_table() const;

  // Executes a request if it needs no other member and need not wait.
  bool try_execute(const Arguments& arguments, std::string& reply);
  bool try_member_command(const Arguments& arguments, std::string& reply);
  Task<> serve(std::shared_ptr<OpenRequest> request);
  Task<std::string> answer(const OpenRequest& request);
  // Returns true if a routing table comes from the coordinator that this member knows.
  bool is_from_coordinator(const Arguments& arguments) const;
  // Waits until this member may have started or got a routing table.
  Pending<bool> wait_for_change();
  // Continues the requests that wait, in the order of their arrival. So whatever the owner of a
  // partition sends when it has got the table, too, counts more than its earlier requests.
  void continue_waiting();
  Task<std::string> remove_keys(const Arguments& arguments);

  // Accepts a routing table of the coordinator. Returns the reply.
  Result<std::string> update_table(const Arguments& arguments);
  Result<RoutingTable> decode_table(std::string_view bytes);
  // Does nothing if this member has a table of its current coordinator.
  void ask_for_table();
  Task<> fetch_table();
  // Converts the reply to `cluster.routingtable`. Returns nothing if it is not usable.
  std::optional<RoutingTable> table_of(const Reply& list) const;
  void install(RoutingTable table, std::uint64_t signature);

  Task<> acknowledge(std::uint64_t signature);
  // Publishes that a member has joined, left or restarted, and requests a routing table.
  void on_member_changed(TableReason reason, const MemberRecord& member);
  void publish(const std::string& event);
  Task<> finish_leave(TimePoint limit, std::function<void()> done);
  // Returns true if no other member expects entries here, and there are none.
  bool is_released() const;
  Task<> finish_hand_over(TimePoint limit, std::function<void()> done);

  Core core_;
  Subscriptions subscriptions_;
  Collector collector_{core_};
  KeyService keys_{core_, collector_};
  Balancer balancer_{core_, collector_, [this](std::uint64_t signature) {
                       if (signature != acknowledged_) core_.scope->start(acknowledge(signature));
                     }};
  Coordinator coordinator_{
      core_,
      [this](RoutingTable table, std::uint64_t signature) { install(std::move(table), signature); },
      [this](const std::string& event) { publish(event); }};
  MemberCommands commands_{core_, collector_, coordinator_, subscriptions_};
  std::vector<std::shared_ptr<Pending<bool>::State>> waiting_;
  // Number of routing tables that have arrived.
  std::uint64_t updates_ = 0;
  // See MapStatus.
  std::size_t other_partitions_ = 0;
  // The last routing table of which the coordinator knows that this member is balanced.
  std::uint64_t acknowledged_ = 0;
  // The id of the coordinator from which the routing table has come.
  std::uint64_t table_source_ = 0;
  // The number that the coordinator has given to that table, or 0.
  std::uint64_t table_sequence_ = 0;
  // When the routing table has last changed.
  TimePoint epoch_began_{};
  TimePoint next_fetch_{};
  // The next partition whose expired entries are removed.
  std::size_t next_expiry_ = 0;
  TimePoint last_expiry_{};
  TimePoint expiry_due_{};
  std::function<void(TimePoint)> request_tick_ = [](TimePoint) {};
  TimePoint requested_tick_ = TimePoint::max();
};

void Member::Impl::set_members(std::vector<MemberRecord> others) {
  const std::vector<MemberRecord> previous = core_.members;
  core_.members = std::move(others);
  if (core_.is_started) core_.members.push_back(core_.self);
  std::sort(core_.members.begin(), core_.members.end(), [](const auto& a, const auto& b) {
    return std::tie(a.birthdate, a.name) < std::tie(b.birthdate, b.name);
  });

  // The new coordinator does not know which table this member has.
  if (!previous.empty() && !core_.members.empty() &&
      previous.front().id != core_.members.front().id) {
    acknowledged_ = 0;
    next_fetch_ = core_.clock.now() + kFetchInterval;
    if (core_.is_self(previous.front())) coordinator_.resign();
  }

  const auto has_name = [](const std::vector<MemberRecord>& members, const std::string& name) {
    return std::any_of(members.begin(), members.end(),
                       [&](const MemberRecord& member) { return member.name == name; });
  };
  core_.limit_departed();
  for (const MemberRecord& member : previous) {
    if (core_.find(member.id) != nullptr) continue;
    core_.departed[member.name] = member.id;
    core_.peers.disconnect(member.name);
    // A member with the same name has replaced it.
    if (has_name(core_.members, member.name)) continue;
    if (core_.is_started) on_member_changed(TableReason::node_left, member);
  }
  for (const MemberRecord& member : core_.members) {
    const bool is_known = std::any_of(previous.begin(), previous.end(),
                                      [&](const auto& one) { return one.id == member.id; });
    if (is_known || core_.is_self(member) || !core_.is_started) continue;
    on_member_changed(
        has_name(previous, member.name) ? TableReason::node_update : TableReason::node_join,
        member);
  }
  end_input();
}

void Member::Impl::on_member_changed(TableReason reason, const MemberRecord& member) {
  const EventSource source = coordinator_.event_source();
  // In GoAkt 4.6, only the coordinator tells other members.
  const bool is_4_6 = core_.config.goakt_version == GoaktVersion::v4_6;
  if (reason != TableReason::node_update) {
    const std::string event = reason == TableReason::node_join ? node_join_event(source, member)
                                                               : node_left_event(source, member);
    if (is_4_6)
      subscriptions_.publish(kEventChannel, event);
    else
      publish(event);
  }
  if (is_4_6 && core_.is_coordinator())
    publish(membership_change_event(source, reason, member, core_.members));
  coordinator_.request(reason, member.name);
}

void Member::Impl::start() {
  if (core_.is_started) return;
  core_.is_started = true;
  set_members(std::vector<MemberRecord>(core_.members));
  if (core_.is_coordinator()) coordinator_.request(TableReason::bootstrap, core_.self.name);
  next_fetch_ = core_.clock.now() + kFetchInterval;
  end_input();
}

void Member::Impl::tick() {
  continue_waiting();
  const TimePoint now = core_.clock.now();
  if (core_.has_quorum()) {
    coordinator_.tick();
    balancer_.tick();
    if (now >= next_fetch_) ask_for_table();
  }
  expire_entries(now);
  requested_tick_ = TimePoint::max();
  end_input();
}

void Member::Impl::end_input() {
  core_.scope->run();
  request_tick();
}

void Member::Impl::request_tick() {
  TimePoint due =
      waiting_.empty() ? std::min(expiry_due_, core_.scope->next_run()) : TimePoint::min();
  if (core_.has_quorum()) {
    due = std::min({due, coordinator_.next_tick(), balancer_.next_tick()});
    if (!has_current_table()) due = std::min(due, next_fetch_);
  }
  if (due >= requested_tick_) return;
  requested_tick_ = due;
  request_tick_(due);
}

// Visits each partition once per interval.
void Member::Impl::expire_entries(TimePoint now) {
  const Duration step = kExpiryInterval / core_.partitions.size();
  const WallTime wall = core_.map_clock.wall();
  if (now - last_expiry_ > kExpiryInterval) last_expiry_ = now - step;
  for (; last_expiry_ + step <= now; last_expiry_ += step) {
    Partition& partition = core_.partitions[next_expiry_];
    remove_expired(partition.primary, wall);
    remove_expired(partition.backup, wall);
    next_expiry_ = (next_expiry_ + 1) % core_.partitions.size();
  }
  expiry_due_ = last_expiry_;
  for (std::size_t i = next_expiry_, entries = 0;
       entries < kEntriesPerExpiryStep && expiry_due_ < now + kMaxExpiryStep; ++i) {
    const Partition& partition = core_.partitions[i % core_.partitions.size()];
    entries += count_expiring(partition.primary) + count_expiring(partition.backup);
    expiry_due_ += step;
  }
}

bool Member::Impl::execute(const Arguments& arguments, std::string& reply, const Later& later,
                           const std::shared_ptr<const void>& caller) {
  if (arguments.empty()) return true;
  if (try_execute(arguments, reply)) return true;
  const auto request = std::make_shared<OpenRequest>(arguments);
  if (caller != nullptr) request->caller = caller;
  core_.scope->start(serve(request));
  end_input();
  if (request->is_answered) {
    reply += request->reply;
    return true;
  }
  request->later = later;
  return false;
}

bool Member::Impl::try_execute(const Arguments& arguments, std::string& reply) {
  const bool is_update = equal_ignoring_case(arguments[0], "internal.node.updaterouting");
  if (is_update) return false;
  // The coordinator needs it for the first routing table.
  if (equal_ignoring_case(arguments[0], "goaktd.report"))
    return try_member_command(arguments, reply);
  if (!core_.has_quorum()) {
    append_error(reply, "ERR failed to find enough peers to create quorum");
    return true;
  }
  if (!core_.is_ready()) return false;
  const auto command = parse_key_command(arguments);
  if (!command) return try_member_command(arguments, reply);
  if (!*command) {
    append_error(reply, command->error().message());
    return true;
  }
  const bool has_several_keys =
      (*command)->kind == KeyCommand::Kind::remove && arguments.size() > 3;
  return !has_several_keys && keys_.try_execute(**command, reply);
}

// Unlike a command for a key, it may leave work behind although it is answered at once.
bool Member::Impl::try_member_command(const Arguments& arguments, std::string& reply) {
  if (!commands_.try_execute(arguments, reply)) return false;
  request_tick();
  return true;
}

Task<> Member::Impl::serve(std::shared_ptr<OpenRequest> request) {
  request->reply = co_await answer(*request);
  request->is_answered = true;
  if (request->later) request->later(std::move(request->reply));
}

Task<std::string> Member::Impl::answer(const OpenRequest& request) {
  const Arguments& arguments = request.arguments;
  std::string reply;
  const TimePoint limit = core_.clock.now() + core_.config.bootstrap_timeout;
  const bool is_update = equal_ignoring_case(arguments[0], "internal.node.updaterouting");
  const std::uint64_t update = is_update ? ++updates_ : 0;
  const bool was_tried = core_.is_ready();
  while (is_update ? !core_.is_started : !core_.is_ready()) {
    if (core_.clock.now() >= limit) {
      append_error(reply, "OPERATIONTIMEOUT operation timeout");
      co_return reply;
    }
    co_await wait_for_change();
    if (request.caller && request.caller->expired()) co_return reply;
  }
  if (is_update) {
    const TimePoint known_by = core_.clock.now() + kGossipDelay;
    while (!is_from_coordinator(arguments) && core_.clock.now() < known_by)
      co_await wait_for_change();
    if (update != updates_) {
      append_error(reply, "ERR a later routing table has arrived");
      co_return reply;
    }
    auto updated = update_table(arguments);
    if (updated) co_return std::move(*updated);
    append_error(reply, updated.error().message());
    co_return reply;
  }
  if (!was_tried && try_execute(arguments, reply)) co_return reply;
  const auto command = parse_key_command(arguments);
  if (!command) co_return co_await commands_.execute(arguments);
  if ((*command)->kind == KeyCommand::Kind::remove && arguments.size() > 3)
    co_return co_await remove_keys(arguments);
  co_return co_await keys_.execute(**command, arguments);
}

bool Member::Impl::is_from_coordinator(const Arguments& arguments) const {
  return arguments.size() > 2 && !core_.members.empty() &&
         arguments[2] == std::to_string(core_.coordinator().id);
}

Pending<bool> Member::Impl::wait_for_change() {
  return Pending<bool>(waiting_.emplace_back(std::make_shared<Pending<bool>::State>()));
}

void Member::Impl::continue_waiting() {
  for (const auto& waiting : std::exchange(waiting_, {}))
    core_.scope->complete<bool>(*waiting, true);
}

Task<std::string> Member::Impl::remove_keys(const Arguments& arguments) {
  for (std::size_t i = 2; i < arguments.size(); ++i) {
    const Arguments one{arguments[0], arguments[1], arguments[i]};
    const auto command = parse_key_command(one);
    std::string reply;
    if (!*command) {
      append_error(reply, command->error().message());
      co_return reply;
    }
    reply = co_await keys_.execute(**command, one);
    if (reply.starts_with('-')) co_return reply;
  }
  std::string reply;
  append_integer(reply, static_cast<std::int64_t>(arguments.size() - 2));
  co_return reply;
}

Result<std::string> Member::Impl::update_table(const Arguments& arguments) {
  if (arguments.size() < 3) return wrong_arguments(arguments);
  GOAKT_TRY(const auto id, parse_number<std::uint64_t>(arguments[2], "ParseUint"));
  const MemberRecord* sender = core_.find(id);
  if (sender == nullptr) return reply_error("ERR member not found");
  if (sender->id != core_.coordinator().id)
    return reply_error("ERR unrecognized cluster coordinator: " + sender->name + ": " +
                       core_.coordinator().name);
  auto table = decode_table(arguments[1]);
  if (!table) return reply_error("ERR " + table.error().message());
  // GoAkt 4.6 numbers its tables, because one that it sends again may arrive after the next one.
  const std::uint64_t sequence =
      arguments.size() > 3 ? parse_number<std::uint64_t>(arguments[3], "ParseUint").value_or(0) : 0;
  if (sequence == 0 || id != table_source_ || sequence >= table_sequence_) {
    table_sequence_ = sequence;
    install(std::move(*table), xxh64(arguments[1]));
  }
  std::string reply;
  append_bulk(reply, leftovers(core_).encode());
  return reply;
}

Result<RoutingTable> Member::Impl::decode_table(std::string_view bytes) {
  const std::size_t partitions = RoutingTable::count_partitions(bytes);
  if (partitions != core_.config.partitions) other_partitions_ = partitions;
  return RoutingTable::decode(bytes, core_.config.partitions);
}

bool Member::Impl::has_current_table() const {
  return core_.is_ready() && table_source_ == core_.coordinator().id;
}

void Member::Impl::ask_for_table() {
  if (has_current_table()) return;
  next_fetch_ = core_.clock.now() + kFetchInterval;
  // A coordinator that was frozen does not know that another one has replaced its table. With
  // different tables, no member gets to acknowledge one. An outdated epoch makes it send its own.
  core_.scope->start(core_.is_ready() ? acknowledge(kNoEpoch) : fetch_table());
}

Task<> Member::Impl::fetch_table() {
  if (core_.is_coordinator()) co_return;
  const std::string id = std::to_string(core_.self.id);
  const std::string coordinator = core_.coordinator().name;
  const auto reply = co_await core_.ask(coordinator, "internal.node.fetchrouting", id);
  if (core_.is_ready() || !reply) co_return;
  if (reply->kind == Reply::Kind::bulk) {
    auto table = decode_table(reply->text);
    if (table) install(std::move(*table), xxh64(reply->text));
    co_return;
  }
  // Olric before 0.3.18 has only the list for clients.
  if (!is_unknown_command(*reply)) co_return;
  const auto list = co_await core_.ask(coordinator, "cluster.routingtable");
  if (core_.is_ready() || !list) co_return;
  auto table = table_of(*list);
  if (!table) co_return;
  const std::uint64_t signature = xxh64(table->encode(0, core_.config.replicas == 1));
  install(std::move(*table), signature);
}

std::optional<RoutingTable> Member::Impl::table_of(const Reply& list) const {
  if (list.items.size() != core_.config.partitions) return std::nullopt;
  const auto members_of = [this](const Reply& names) {
    std::vector<MemberRecord> members;
    for (const Reply& name : names.items)
      for (const MemberRecord& member : core_.members)
        if (member.name == name.text) members.push_back(member);
    return members;
  };
  RoutingTable table;
  for (const Reply& partition : list.items) {
    if (partition.items.size() != 3) return std::nullopt;
    table.routes.push_back({members_of(partition.items[1]), members_of(partition.items[2])});
    // The list may name members that this one does not know yet.
    if (table.routes.back().owners.empty()) return std::nullopt;
  }
  return table;
}

void Member::Impl::install(RoutingTable table, std::uint64_t signature) {
  if (signature != core_.signature) epoch_began_ = core_.clock.now();
  core_.install(std::move(table), signature);
  table_source_ = core_.coordinator().id;
  // The coordinator may have begun another epoch with a table that was used before.
  acknowledged_ = 0;
  continue_waiting();
  balancer_.request();
}

Task<> Member::Impl::acknowledge(std::uint64_t signature) {
  if (core_.is_coordinator()) {
    if (coordinator_.acknowledge(signature, core_.self.id)) acknowledged_ = signature;
    co_return;
  }
  const std::string epoch = std::to_string(signature);
  const std::string id = std::to_string(core_.self.id);
  const auto reply =
      co_await core_.ask(core_.coordinator().name, "internal.node.rebalanceack", epoch, id);
  if (reply && reply->kind == Reply::Kind::simple && reply->text == "OK") acknowledged_ = signature;
}

void Member::Impl::publish(const std::string& event) {
  subscriptions_.publish(kEventChannel, event);
  for (const MemberRecord& member : core_.members)
    if (!core_.is_self(member))
      (void)core_.ask(member.name, "publish.internal", kEventChannel, event);
}

void Member::Impl::leave(Duration timeout, std::function<void()> done) {
  core_.is_leaving = true;
  core_.scope->start(finish_leave(core_.clock.now() + timeout, std::move(done)));
  end_input();
}

bool Member::Impl::is_released() const {
  for (std::size_t i = 0; i < core_.partitions.size(); ++i) {
    if (core_.is_holder(i, CopyKind::primary) || core_.is_holder(i, CopyKind::backup) ||
        count_entries(core_.partitions[i].primary) + count_entries(core_.partitions[i].backup) > 0)
      return false;
  }
  return true;
}

Task<> Member::Impl::finish_leave(TimePoint limit, std::function<void()> done) {
  const std::string id = std::to_string(core_.self.id);
  TimePoint next_request{};
  while (core_.is_ready() && core_.members.size() > 1 && !is_released() &&
         core_.clock.now() < limit) {
    // Another member may have become the coordinator, or all others may want to leave, too.
    if (core_.clock.now() >= next_request) {
      next_request = core_.clock.now() + std::chrono::milliseconds(500);
      if (core_.is_coordinator()) {
        if (!coordinator_.release(core_.self.id)) break;
      } else {
        const auto reply = co_await core_.ask(core_.coordinator().name, "goaktd.leave", id);
        if (reply && (is_unknown_command(*reply) || reply->is_error(kNoSuccessor))) break;
      }
    }
    co_await core_.scope->sleep(std::chrono::milliseconds(50));
  }
  done();
}

void Member::Impl::hand_over(Duration timeout, std::function<void()> done) {
  core_.scope->start(finish_hand_over(core_.clock.now() + timeout, std::move(done)));
  end_input();
}

Task<> Member::Impl::finish_hand_over(TimePoint limit, std::function<void()> done) {
  co_await balancer_.hand_over(limit);
  done();
}

MapStatus Member::Impl::status() const {
  MapStatus status;
  status.is_ready = core_.is_ready();
  if (!core_.members.empty()) status.coordinator = core_.coordinator().name;
  status.epoch = core_.signature;
  status.other_partitions = other_partitions_;
  status.required_copies = std::max(core_.config.read_quorum, core_.config.write_quorum);
  if (!core_.is_ready()) return status;
  status.epoch_age = core_.clock.now() - epoch_began_;
  const auto names = [](const std::vector<MemberRecord>& members) {
    std::vector<std::string> result;
    for (auto member = members.rbegin(); member != members.rend(); ++member)
      result.push_back(member->name);
    return result;
  };
  for (std::size_t i = 0; i < core_.partitions.size(); ++i) {
    const Partition& partition = core_.partitions[i];
    status.partitions.push_back({names(core_.route(i).owners), names(core_.route(i).backups),
                                 count_entries(partition.primary),
                                 count_entries(partition.backup)});
    for (const auto* maps : {&partition.primary, &partition.backup})
      for (const auto& [name, fragment] : *maps) status.memory += fragment.allocated();
  }
  return status;
}

Member::Member(Config config, MemberRecord self, Peers& peers, Clock& clock)
    : impl_(std::make_unique<Impl>(config, std::move(self), peers, clock)) {}

Member::~Member() = default;

void Member::set_members(std::vector<MemberRecord> others) {
  impl_->set_members(std::move(others));
}

void Member::start() {
  impl_->start();
}

void Member::on_tick_needed(std::function<void(TimePoint)> request) {
  impl_->on_tick_needed(std::move(request));
}

void Member::tick() {
  impl_->tick();
}

void Member::leave(Duration timeout, std::function<void()> done) {
  impl_->leave(timeout, std::move(done));
}

void Member::hand_over(Duration timeout, std::function<void()> done) {
  impl_->hand_over(timeout, std::move(done));
}

bool Member::execute(const Arguments& arguments, std::string& reply, const Later& later,
                     const std::shared_ptr<const void>& caller) {
  return impl_->execute(arguments, reply, later, caller);
}

bool Member::is_ready() const noexcept {
  return impl_->is_ready();
}

MapStatus Member::status() const {
  return impl_->status();
}

Subscriptions& Member::subscriptions() noexcept {
  return impl_->subscriptions();
}

}  // namespace goakt::dmap
