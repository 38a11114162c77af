#include "goakt/testkit/cluster/process.h"

#include "goakt/actor/prepared_spawn.h"
#include "goakt/actor/remote.h"
#include "goakt/actor/state_access.h"
#include "goakt/base/host_port.h"
#include "goakt/cluster/members/io/member_states.h"
#include "goakt/cluster/names/io/actor_directory.h"
#include "goakt/cluster/placement/io/actor_placer.h"
#include "goakt/cluster/placement/io/grain_placer.h"
#include "goakt/cluster/placement/io/remote_peers.h"
#include "goakt/cluster/placement/io/shared_rules.h"
#include "goakt/cluster/placement/relocator.h"
#include "goakt/cluster/topics/remote_topics.h"
#include "goakt/node/application.h"
#include "goakt/node/hosting.h"
#include "goakt/node/system_options.h"
#include "goakt/remoting/client.h"
#include "goakt/remoting/service.h"
#include "goakt/state/client.h"

#include <algorithm>
#include <chrono>
#include <functional>
#include <vector>

namespace goakt::testkit {

namespace {

constexpr std::uint16_t kRemotingPort = 50052;
constexpr std::uint16_t kPeersPort = 3320;
// What a member announces while it has a session.
constexpr const char* kStoreName = "etcd";

std::string host_of(Machine machine) {
  return "10.0.0." + std::to_string(machine + 1);
}

cluster::MemberInfo describe_member(Machine machine, const config::Settings& settings,
                                    WallTime birthdate) {
  cluster::NodeMeta node{.system = settings.text("system.name"),
                         .host = host_of(machine),
                         .peers_port = kPeersPort,
                         .remoting_port = kRemotingPort,
                         .roles = settings.list("cluster.roles"),
                         .goaktd = cluster::NodeMeta::Mark()};
  node.goaktd->store = kStoreName;
  std::ranges::sort(node.roles);
  return {.id = node.peers_address(), .since = birthdate, .node = node, .birthdate = birthdate};
}

}  // namespace

std::string address_of(Machine machine) {
  return join_host_port(host_of(machine), kRemotingPort);
}

class Process::Clock final : public goakt::Clock {
 public:
  explicit Clock(Process& process) : process_(process), shared_(process.site_.world.clock()) {}

  TimePoint now() const noexcept override { return shared_.now() + lead(); }

  WallTime wall() const noexcept override { return shared_.wall() + lead(); }

  std::int64_t coarse_ms() const noexcept override {
    return now().time_since_epoch() / std::chrono::milliseconds(1);
  }

  void sleep_for(Duration duration) override { process_.sleep(duration); }

 private:
  Duration lead() const { return process_.time_since_crash_.value_or(Duration::zero()); }

  Process& process_;
  const FakeClock& shared_;
};

Process::Process(Site& site, Machine machine)
    : site_(site),
      machine_(machine),
      log_(site.options.log.named("node-" + std::to_string(machine))),
      birthdate_(site.world.clock().wall()),
      to_servers_(std::make_shared<Channel>(site.world, machine, kServers)),
      store_(site.servers.connect_store(to_servers_)),
      directory_(std::make_shared<cluster::ActorDirectory>()),
      grains_(std::make_shared<cluster::GrainPlacer>()) {}

Process::~Process() = default;

// A call that blocks waits here, and returns early, because it usually waits for a response.
//
// The calls of several nodes nest on one stack, where the outer ones cannot end before the inner.
// Therefore the servers respond at once: a spawn then claims its name and loads its state before
// another spawn of that name can begin to wait for it.
void Process::sleep(Duration duration) {
  if (time_since_crash_)
    *time_since_crash_ += duration;
  else if (!to_servers_->deliver_now())
    site_.world.step_or_wait(duration);
}

// -- Start

Status Process::start() {
  GOAKT_CHECK(load_plugin());
  GOAKT_CHECK(create_system());
  open_remoting();
  GOAKT_CHECK(open_registry());
  site_.running[machine_] = describe_member(machine_, settings_, birthdate_);
  update_members();
  open_placement();
  sockets_->listen(address_of(machine_),
                   [this](auto transport) { service_->accept(std::move(transport)); });
  if (std::ranges::any_of(kinds_.all(), [](const Kind* kind) { return kind->durable.has_value(); }))
    state_client(kit_->system())->start_polling();
  return {};
}

Status Process::load_plugin() {
  Plugin plugin(kinds_, site_.options.plugin);
  if (site_.plugin) site_.plugin(plugin);
  if (!plugin.status()) return unexpected(plugin.status().error().clone());
  config::Sources sources;
  sources.keys = kinds_.keys();
  sources.presets = {{"system.name", "test"}};
  sources.flags = site_.options.settings;
  if (const auto own = site_.options.node_settings.find(machine_);
      own != site_.options.node_settings.end())
    for (const auto& setting : own->second) {
      std::erase_if(sources.flags, [&](const auto& flag) { return flag.first == setting.first; });
      sources.flags.push_back(setting);
    }
  GOAKT_TRY(settings_, config::Settings::load(sources));
  GOAKT_TRY(application_,
            node::Application::create(kinds_, settings_, {.log = log_, .runs_inline = true}));
  return {};
}

Status Process::create_system() {
  const auto quorum = static_cast<std::size_t>(settings_.number("cluster.minimum-peers-quorum"));
  members_ = std::make_shared<Members>(site_.world, site_.running, machine_, quorum);
  topics_ = std::make_shared<cluster::RemoteTopics>(kinds_.serializers());
  placer_ =
      std::make_shared<cluster::ActorPlacer>([this](std::string_view name, std::string_view kind,
                                                    const KindOptions& requested) -> Result<Pid> {
        SpawnOptions defaults;
        GOAKT_TRY(auto recipe, node::make_actor(kinds_, kind, defaults));
        PreparedSpawn spawn = prepare_spawn(std::move(recipe), std::move(defaults), requested);
        spawn.options.unique = true;
        return kit_->system().spawn_recipe(name, std::move(spawn.recipe), std::move(spawn.options));
      });
  GOAKT_TRY(SystemOptions options, node::system_options(settings_));
  options.logger = log_;
  options.host = host_of(machine_);
  options.port = kRemotingPort;
  options.extensions = application_->extensions();
  options.state.engine = site_.servers.engine();
  options.state.pool = site_.servers.connect_database(to_servers_);
  const auto make = [this](SystemOptions of_kit) -> Result<std::unique_ptr<ActorSystem>> {
    of_kit.clock = std::make_shared<Clock>(*this);
    of_kit.seed = site_.world.random()();
    of_kit.on_failure = [this, report = of_kit.on_failure](const Pid& actor, const Error& error) {
      if (is_up()) report(actor, error);
    };
    ClusterPorts ports;
    ports.directory = directory_;
    ports.grains = grains_;
    ports.topic_relay = topics_;
    GOAKT_TRY(auto system, RemoteAccess::create_system(settings_.text("system.name"),
                                                       std::move(of_kit), std::move(ports)));
    RemoteAccess(*system).set_placer(placer_);
    node::register_types(*system, kinds_);
    return system;
  };
  kit_.reset(new TestKit(site_.run, std::move(options), make));
  site_.world.add(kit_->system());
  return node::register_grains(kit_->system(), kinds_);
}

void Process::open_remoting() {
  sockets_ = std::make_shared<Sockets>(site_.world, site_.listeners, machine_,
                                       settings_.duration("remoting.dial-timeout"));
  remoting::ClientOptions client = node::client_options(settings_);
  client.serializers = kinds_.serializers();
  client_ = std::make_shared<remoting::Client>(kit_->system(), sockets_, client);
  remoting::ServiceOptions options;
  options.serializers = client.serializers;
  options.make_actor = std::bind_front(&node::make_actor, std::cref(kinds_));
  options.kinds = [this] { return kinds_.names(); };
  options.client = client_;
  options.max_frame_size = client.max_frame_size;
  options.protocols = client.protocols;
  service_ = std::make_unique<remoting::Service>(kit_->system(), std::move(options));
}

Status Process::open_registry() {
  cluster::RegistryOptions options;
  options.node = cluster::NodeAddress(address_of(machine_));
  options.birthdate = birthdate_;
  options.ttl = settings_.duration("cluster.etcd.ttl");
  options.members = [this] { return members_->peer_addresses(); };
  options.on_deadline = [this](TimePoint deadline) {
    if (!is_halted_) RemoteAccess(kit_->system()).pause_actors_at(deadline);
  };
  options.on_suspended = [this] { announce_session(false); };
  options.on_resumed = [this] { announce_session(true); };
  options.on_lost = [this](const std::string& name) { node::give_up_name(kit_->system(), name); };
  registry_ = cluster::Registry::create(*store_, RemoteAccess(kit_->system()).clock(), options);
  const auto started = std::make_shared<std::optional<Status>>();
  registry_->start([started](Status status) { started->emplace(std::move(status)); });
  tick();
  // The registry has a timeout of its own.
  site_.world.run_until([&] { return started->has_value(); }, Duration::max());
  GOAKT_CHECK(std::move(**started));
  cluster::ActorDirectory::Options names;
  names.has_quorum = [this] { return members_->has_quorum(); };
  names.is_relocatable = [this](const std::string& kind) {
    return settings_.flag("system.relocation") && kinds_.find(kind) != nullptr;
  };
  names.store = store_;
  names.members.present = [this, self = options.node] {
    std::vector<cluster::NodeAddress> nodes = members_->peer_addresses();
    nodes.push_back(self);
    return nodes;
  };
  directory_->open(kit_->system(), client_, registry_, std::move(names));
  return {};
}

void Process::open_placement() {
  const auto states = std::make_shared<cluster::MemberStates>();
  states->change_own([this](cluster::MemberStatus& own) {
    own.id = site_.running.at(machine_).id;
    own.remoting = cluster::NodeAddress(address_of(machine_));
  });
  const auto rules = std::make_shared<cluster::SharedRules>(store_);
  grains_->open({members_, client_, store_, registry_, states, rules});
  placer_->open({members_, client_, store_, states, rules});
  cluster::RelocatorOptions options;
  options.view = [this, states] {
    return cluster::ClusterView{cluster::known_members(*members_, states.get()),
                                members_->has_quorum()};
  };
  options.rules = std::bind_front(&cluster::SharedRules::cached, rules);
  options.max_batch_bytes = client_->max_batch_bytes();
  options.activate_grain = [this](const GrainId& id) {
    client_->runtime().tell(id, Message::make<ActivateGrain>(), {});
  };
  options.log = log_;
  peers_ = std::make_unique<cluster::RemotePeers>(*client_);
  relocator_ = std::make_unique<cluster::Relocator>(client_->runtime().clock(),
                                                    std::bind_front(&World::after, &site_.world),
                                                    *store_, *peers_, std::move(options));
}

Status Process::run_start_hooks() {
  return application_->start(kit_->system());
}

// -- While it runs

void Process::tick() {
  if (!is_up()) return;
  update_members();
  registry_->tick();
  site_.world.after(registry_->tick_interval(), [this] { tick(); });
}

void Process::update_members() {
  const std::vector<cluster::MembershipEvent> events = members_->update();
  if (events.empty()) return;
  static_cast<void>(topics_->set_peers(*client_, members_->peers()));  // All addresses are valid.
  for (const auto& event : events) node::report_membership(kit_->system(), event);
  if (relocator_) relocator_->wake();
}

void Process::announce_session(bool has_session) {
  if (const auto own = site_.running.find(machine_); own != site_.running.end())
    own->second.node->goaktd->store = has_session ? kStoreName : "";
}

bool Process::is_paused() const {
  return RemoteAccess(kit_->system()).are_actors_paused();
}

void Process::halt() {
  is_halted_ = true;
  RemoteAccess(kit_->system()).pause_actors_at(TimePoint::min());
}

// -- End

Status Process::prepare_stop() {
  relocator_->close();
  return application_->stop(HookTime::before_drain, kit_->system());
}

Status Process::stop() {
  placer_->close();
  Status stopped = kit_->system().stop().and_then(
      [this] { return application_->stop(HookTime::after_actors, kit_->system()); });
  crash();
  return stopped;
}

void Process::crash() {
  if (!is_up()) return;
  time_since_crash_ = Duration::zero();
  site_.running.erase(machine_);
  to_servers_->close();
  if (!kit_) return;
  ActorSystem& system = kit_->system();
  site_.world.remove(system);
  if (system.is_running()) halt();  // Otherwise some would handle further messages.
  if (sockets_) sockets_->close();
  if (relocator_) relocator_->close();
  placer_->close();
  // The actors cannot simply be dropped, because they own memory.
  static_cast<void>(system.stop());
  grains_->close();
  directory_->close();
  if (registry_) registry_->close();
  if (service_) service_->close();
  if (client_) client_->close(Duration::zero());
}

}  // namespace goakt::testkit
