#include "goakt/node/operations/lookup.h"

#include "goakt/base/address.h"
#include "goakt/base/async/block_on.h"
#include "goakt/base/formats/percent_encoding.h"
#include "goakt/base/grain_id.h"
#include "goakt/base/names.h"
#include "goakt/cluster/names/io/actor_directory.h"

#include <functional>
#include <utility>

namespace goakt::operations {

Result<Pid> find_here(const LocalNode& node, std::string_view name, NameMatch match) {
  auto pid = find_actor(node.system(), name, match);
  if (pid || !pid.error().is(ErrorCode::actor_not_found) || !pid.error().hint().empty()) return pid;
  const GrainId grain = GrainId::from_text(name).value_or(GrainId(name));
  if (const Kind* const kind = node.kinds().find(grain.kind());
      kind != nullptr && kind->grain && grain.validate())
    return unexpected(std::move(pid).error().with_hint(
        grain.to_string() +
        " is a grain, which its next message activates; to deactivate it: goaktctl passivate " +
        name_word("grain", grain.to_string())));
  return unexpected(
      std::move(pid).error().with_hint("goaktctl ls lists the running actors, and goaktctl events "
                                       "those that have stopped; names are case sensitive"));
}

Result<Pid> find_registered(const LocalNode& node, std::string_view name) {
  // The callback may be dropped if the node stops, which would break a promise.
  const auto begin = [&](std::function<void(Result<Pid>)> done) {
    node.registry()->directory.resolve(name, std::move(done));
  };
  return coro::block_on([&] { return coro::Strand::current().call<Pid>(begin); },
                        node.ask_timeout());
}

Result<std::optional<std::string>> find_other_node(const LocalNode& node, std::string_view actor) {
  if (node.registry() == nullptr || names::is_reserved(actor) || find_here(node, actor))
    return std::nullopt;
  if (!node.system().is_running()) return fail(ErrorCode::actor_system_not_started);
  auto found = find_registered(node, actor);
  if (!found && found.error().is(ErrorCode::actor_not_found)) return std::nullopt;
  if (!found)
    return unexpected(std::move(found).error().while_doing("finding the node of the actor"));
  const Pid pid = *std::move(found);
  if (pid.is_local()) return std::nullopt;
  GOAKT_TRY(const Address address, Address::parse(pid.path()));
  return std::string(address.host_port());
}

Result<Pid> find_on_any_node(const LocalNode& node, std::string_view name) {
  const std::string_view top = name.substr(0, name.find('/'));
  if (node.registry() != nullptr && name != top && names::check_user_actor(top)) {
    // The end of a local path counts only if the cluster has no tree of that name.
    auto descendant = node.system().actor_of(name);
    if (descendant || !descendant.error().is(ErrorCode::actor_not_found)) return descendant;
    return find_here(node, name, NameMatch::whole);
  }
  auto here = find_here(node, name);
  if (here || !here.error().is(ErrorCode::actor_not_found)) return here;
  GOAKT_TRY(const auto other, find_other_node(node, top));
  if (other || node.datacenters() != nullptr) return node.system().actor_of(name);
  return find_here(node, name);  // it may have arrived meanwhile
}

}  // namespace goakt::operations
