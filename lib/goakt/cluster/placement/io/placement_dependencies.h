#pragma once

#include "goakt/base/log.h"
#include "goakt/remote/child_options.h"

#include <functional>
#include <memory>
#include <string>
#include <string_view>

namespace goakt::datacenter {
class GrainRouter;
}

namespace goakt::remote {
class Client;
}

namespace goakt::cluster {

class ActorDirectory;
class Authority;
class CurrentView;
class DepartedGoNodes;
class GrainHandOver;
class KnownSingletons;
class MemberStates;
class Registry;
class CurrentRules;
class Store;

// The cluster components that are passed to a member's placement classes. Those classes include
// ActorPlacer, GrainPlacer, ActorMover and RelocationService.
struct PlacementDependencies {
  std::shared_ptr<const CurrentView> view;
  std::shared_ptr<remote::Client> client;
  std::shared_ptr<Store> store = {};
  std::shared_ptr<Registry> registry = {};
  std::shared_ptr<ActorDirectory> directory = {};
  std::shared_ptr<const MemberStates> states = {};
  std::shared_ptr<const CurrentRules> rules = {};
  std::shared_ptr<GrainHandOver> hand_over = {};
  std::shared_ptr<KnownSingletons> singletons = {};
  std::shared_ptr<DepartedGoNodes> departed_go_nodes = {};
  std::shared_ptr<const Authority> authority = {};
  // Set if the cluster is one of several datacenters.
  std::shared_ptr<datacenter::GrainRouter> router = {};
  Logger log = {};
  // Gets events for operators, such as "actor.moved", on any thread. The subject is an actor or a
  // node.
  std::function<void(std::string_view type, std::string subject, std::string text)> on_event =
      [](auto&&...) {};
  // The setting cluster.balance-work.
  bool balances_work = true;
};

}  // namespace goakt::cluster
