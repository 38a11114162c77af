#include "tests/simulation/goaktd/os/network.h"
#include "tests/simulation/goaktd/scenarios.h"

#include <chrono>
#include <functional>
#include <string>
#include <vector>

namespace sim::goaktd {

namespace {

using namespace std::chrono_literals;

// One of the two ends has to go, and the others must then work for as long as the link is broken.
void broken_link(Deployment& cluster) {
  const Nodes& all = cluster.nodes();
  Node& one = *all.front();
  Node& other = *all.back();
  os::sleep_up_to(2s);
  note("the link between " + one.name() + " and " + other.name() + " drops all packets");
  os::Network::instance().cut(one.host(), other.host());
  const auto unserved = [&] {
    Nodes rest = all;
    std::erase(rest, one.unreadiness().empty() ? &other : &one);
    return cluster.unserved(rest);
  };
  os::sleep(10s);
  within(20s, "all nodes but one serve", unserved);
  throughout(40s, "they keep serving", unserved);
  os::Network::instance().heal();
  within(60s, "the cluster is healthy", [&] { return cluster.unhealthy(all); });
}

// The check must name the cause, whether or not the other members continue to serve.
void check_names_faults(Deployment& cluster) {
  const Nodes& all = cluster.nodes();
  Node& observer = *all[0];
  Node& one = *all[1];
  Node& other = *all[2];
  const auto await_finding = [&](const std::string& check, const Nodes& suspects) {
    within(30s, "the check reports " + check, [&]() -> std::string {
      const std::string findings = observer.findings();
      for (const Node* const node : suspects)
        if (findings.find(check + ": " + node->name()) != std::string::npos) return "";
      return "it reports: " + findings;
    });
  };
  note("the link between " + one.name() + " and " + other.name() + " drops all packets");
  os::Network::instance().cut(one.host(), other.host());
  await_finding("port", {&one, &other});
  os::Network::instance().heal();
  within(60s, "the cluster is healthy", [&] { return cluster.unhealthy(all); });
  other.power_off();
  await_finding("failed", {&other});
}

void lone_survivor(Deployment& cluster) {
  Nodes lost = cluster.nodes();
  Node* const survivor = lost[os::random().below(lost.size())];
  std::erase(lost, survivor);
  for (Node* const node : lost) node->kill();
  within(10s, "the survivor serves", [&] { return cluster.unserved({survivor}); });
}

// The lease lasts as long as the longest timeout among the members, but not after that one has
// gone.
void long_timeout(Deployment& cluster) {
  Node& odd = *cluster.nodes().back();
  for (const char* timeout : {"60s", "4s"}) {
    odd.stop();
    odd.start({std::string("--cluster.split-brain.timeout=") + timeout});
    within(60s, odd.name() + " serves", [&] { return cluster.unserved({&odd}); });
  }
  within(60s, "the cluster is healthy", [&] { return cluster.unhealthy(cluster.nodes()); });
  for (Node* const node : cluster.nodes()) node->power_off();
  Node& successor = cluster.add_node("n4", {&cluster.first_server});
  successor.start();
  within(30s, "a new node serves", [&] { return cluster.unserved({&successor}); });
}

// Whatever the size of the cluster, an idle node opens only the connections of its link monitor,
// three in two seconds, and those of push/pull.
void few_new_connections(Deployment& cluster) {
  constexpr int kSeconds = 20;
  cluster.clients.stop();
  os::sleep(10s);
  for (Node* const node : cluster.nodes()) node->host().connects = 0;
  os::sleep(std::chrono::seconds(kSeconds));
  for (const Node* const node : cluster.nodes()) {
    const std::string count =
        node->name() + " has opened " + std::to_string(node->host().connects) + " connections";
    if (node->host().connects > 2 * kSeconds) violation(count);
    note(count);
  }
}

using Request = std::function<void(const std::string& name)>;

// Each of the requests is made for one new name after another, until `events` has returned.
void with_new_names(const std::string& prefix, const std::vector<Request>& requests,
                    const std::function<void()>& events) {
  bool has_ended = false;
  int names = 0;
  std::vector<pthread_t> callers;
  for (const Request& request : requests)
    callers.push_back(os::start_thread(os::this_process(), [&] {
      for (; !has_ended; os::sleep(20ms)) request(prefix + std::to_string(names++));
    }));
  events();
  has_ended = true;
  for (const pthread_t caller : callers) os::join(caller);
}

// No request is repeated. A member that is slow, but has not failed, may only delay them.
void first_calls_while_partitions_move(Deployment& cluster) {
  Node& first = *cluster.nodes()[0];
  Node& second = *cluster.nodes()[1];
  Node& third = *cluster.nodes()[2];
  Node& fourth = cluster.add_node("n4", {&cluster.first_server});
  const auto prompt_call = [&](const std::string& name) {
    if (!first.add(name, 1)) violation("the first call to " + name + " has failed");
  };
  with_new_names("new-", {prompt_call}, [&] {
    fourth.start();
    within(20s, "n4 is ready", [&] { return fourth.unreadiness(); });
    third.stop();
    os::sleep(2s);
  });

  const auto expect = [](int status, const std::string& what, const Reply& reply) {
    if (reply.status != status) violation(what + " has got " + reply.text());
  };
  const auto call = [&](const std::string& name) {
    const auto body = goakt::Json::parse(R"({"message": "1"})");
    expect(200, "the first call to " + name, first.post("/v1/grains/sum/" + name + "/ask", *body));
  };
  const auto spawn = [&](const std::string& name) {
    const auto body = goakt::Json::parse(R"({"kind": "echo", "name": ")" + name + "\"}");
    expect(201, "the spawn of " + name, first.post("/v1/actors", *body));
  };
  const auto look_up = [&](const std::string& name) {
    expect(404, "the lookup of " + name, first.get("/v1/actors/" + name));
  };
  with_new_names("late-", {call, spawn, look_up}, [&] {
    third.start();
    os::sleep_up_to(1s);
    second.freeze();
    os::sleep(1500ms);
    os::sleep_up_to(1500ms);
    second.resume();
    within(20s, "n3 is ready", [&] { return third.unreadiness(); });
  });

  // The patience with a slow member does not delay the recovery from one that hangs.
  const Nodes all{&first, &second, &third, &fourth};
  within(30s, "the cluster is healthy", [&] { return cluster.unhealthy(all); });
  second.freeze();
  within(12s, "the others serve", [&] { return cluster.unserved({&first, &third, &fourth}); });
}

}  // namespace

std::vector<Scenario> network_scenarios() {
  return {{"broken-link", {}, broken_link},
          {"broken-link-of-five", {.nodes = 5}, broken_link},
          {"check-names-faults", {}, check_names_faults},
          {"lone-survivor", {.nodes = 5}, lone_survivor},
          // Members of this size read only samples of the table of nodes until something fails.
          {"lone-survivor-of-nine", {.nodes = 9}, lone_survivor},
          {"first-calls-while-partitions-move",
           {.flags = {"--admin.rate=0"}},
           first_calls_while_partitions_move},
          {"few-new-connections", {}, few_new_connections},
          {"few-new-connections-of-nine", {.nodes = 9}, few_new_connections},
          {"long-timeout", {}, long_timeout}};
}

}  // namespace sim::goaktd
