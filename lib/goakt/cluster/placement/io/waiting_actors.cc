#include "goakt/cluster/placement/io/waiting_actors.h"

#include "goakt/base/async/block_on.h"
#include "goakt/base/async/completion.h"
#include "goakt/base/async/strand.h"
#include "goakt/cluster/names/io/name_resolver.h"
#include "goakt/cluster/names/owners.h"
#include "goakt/cluster/store/keys.h"
#include "goakt/cluster/store/store.h"

namespace goakt::cluster {

namespace {

template <class T, class Start>
Result<T> await_store(const Start& start) {
  Result<T> result = block_on_call<T>(start);
  if (!result) return unexpected(explain_store_error(std::move(result).error()));
  return result;
}

template <class Start>
Status await_applied(const Start& start) {
  GOAKT_TRY(const StoreWrite written, await_store<StoreWrite>(start));
  if (!written.applied) return fail(ErrorCode::relocation_in_progress);
  return {};
}

}  // namespace

Result<std::optional<WaitingActor>> WaitingActors::find(const std::string& name) const {
  GOAKT_TRY(const auto entry, get(actor_key(name)));
  const auto record = entry ? ActorRecord::decode(entry->value) : std::nullopt;
  if (!record || !record->owner.is_goaktd()) return std::nullopt;
  if (!record->must_run()) return std::nullopt;
  GOAKT_TRY(const bool is_waiting, has_ended(record->owner));
  if (!is_waiting) return std::nullopt;
  return WaitingActor{*record, *entry};
}

Status WaitingActors::remove(const WaitingActor& actor) const {
  return await_applied(
      [&](auto done) { store_->remove(actor.entry.key, unchanged(actor.entry), std::move(done)); });
}

Result<std::optional<StoreEntry>> WaitingActors::get(const std::string& key) const {
  return await_store<std::optional<StoreEntry>>(
      [&](auto done) { store_->get(key, std::move(done)); });
}

Result<bool> WaitingActors::has_ended(const NodeSession& session) const {
  return coro::block_on([&] { return has_session_ended(*store_, session); })
      .map_error(explain_store_error);
}

}  // namespace goakt::cluster
