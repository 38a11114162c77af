#pragma once

#include "goakt/base/export.h"
#include "goakt/base/result.h"
#include "goakt/cluster/gossip/broadcast_queue.h"
#include "goakt/cluster/gossip/context.h"
#include "goakt/cluster/gossip/table.h"

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>

namespace goakt::gossip {

// Applies gossip's alive, suspect and dead messages to the MemberTable, like state.go in
// HashiCorp's memberlist. Each message carries an incarnation number of the member that it
// concerns. The message with the highest incarnation wins, and only that member itself may
// increment the number. Each accepted message is queued once for broadcast.
class GOAKT_INTERNAL_API Membership {
 public:
  explicit Membership(Context& context) : context_(context) {}

  // Adds the local member, which emits its own join event.
  void start();

  void alive(const Alive& message);
  void suspect(const Suspect& message);
  void dead(const Dead& message);

  // Applies the member table that another member sent. Returns an error, and changes nothing, if
  // the protocol versions of the members are incompatible.
  [[nodiscard]] Status merge(const PushPull& remote);
  // Fails if the delegate refuses a member that is present there.
  [[nodiscard]] Status check_members(const PushPull& remote) const;
  // Returns the local member table for a push/pull.
  PushPull local_state(bool join) const;

  // Broadcast new metadata, or that this member leaves. `on_finished` is called when the message
  // was transmitted often enough, or was replaced by a newer one.
  void update(std::string meta, BroadcastQueue::Finished on_finished);
  void leave(BroadcastQueue::Finished on_finished);

  // Returns true after leave().
  bool leaving() const noexcept { return leaving_; }

  // Returns true if any other member is present.
  bool has_peers() const;

  const Member& self() const { return *table_.find(context_.config.name); }

  MemberTable& table() noexcept { return table_; }

  const MemberTable& table() const noexcept { return table_; }

  BroadcastQueue& queue() noexcept { return queue_; }

  const BroadcastQueue& queue() const noexcept { return queue_; }

  std::uint32_t own_incarnation() const noexcept { return own_incarnation_; }

  Alive own_alive_message() const;

 private:
  enum class Origin { local, remote };

  void alive(const Alive& message, Origin origin, BroadcastQueue::Finished on_finished);
  void refute(Member& self, std::uint32_t incarnation);
  void start_suspicion(Member& member, std::string from);
  void arm_suspicion(Member& member);
  // Declares the member dead, unless it has refuted the suspicion that started at `since`.
  void on_suspicion_timeout(const std::string& name, TimePoint since);
  void cancel_suspicion(Member& member);
  Status check_versions(const PushPull& remote) const;

  bool is_self(std::string_view name) const { return name == context_.config.name; }

  void emit(MemberEvent::Kind kind, const MemberInfo& member, const MemberInfo& other = {});

  Context& context_;
  MemberTable table_;
  BroadcastQueue queue_;
  // Called when the leave message was broadcast.
  BroadcastQueue::Finished on_left_;
  std::uint32_t own_incarnation_ = 0;
  bool leaving_ = false;
};

}  // namespace goakt::gossip
