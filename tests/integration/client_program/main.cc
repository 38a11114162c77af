// A goakt::Client of the nodes in the arguments. The variables CLIENT_CA, CLIENT_CERT and
// CLIENT_KEY enable TLS, and CLIENT_TOKEN is its token. It prints one line for each input line, "ok
// RESULT" or "CODE MESSAGE":
//   spawn NAME KIND
//   stop|restart|reinstate|exists NAME
//   kinds
//   tell|ask NAME TEXT                 the result of an ask is the text of the reply
//   tell|ask KIND/NAME AMOUNT [KEY]    sends grains.Add; the result of an ask is "VALUE NODE"
#include "goakt/remote/client/client.h"
#include "grains.pb.h"

#include <google/protobuf/wrappers.pb.h>

#include <chrono>
#include <cstdlib>
#include <iostream>
#include <sstream>
#include <string>

namespace {

constexpr std::chrono::seconds kTimeout{50};

std::string variable(const char* name) {
  const char* const value = std::getenv(name);
  return value == nullptr ? "" : value;
}

goakt::Result<std::string> run(const goakt::Client& client, const std::string& line) {
  std::string command, name, argument, key;
  std::istringstream(line) >> command >> name >> argument >> key;
  if (command == "spawn") return client.spawn(name, argument);
  const auto done = [] { return std::string("done"); };
  if (command == "stop") return client.stop(name).map(done);
  if (command == "restart") return client.restart(name).map(done);
  if (command == "reinstate") return client.reinstate(name).map(done);
  if (command == "exists")
    return client.exists(name).map([](bool exists) { return std::string(exists ? "yes" : "no"); });
  if (command == "kinds") {
    GOAKT_TRY(const auto kinds, client.kinds());
    std::string all;
    for (const std::string& kind : kinds) all += kind + ' ';
    return all;
  }
  const auto told = [] { return std::string("told"); };
  if (name.find('/') == name.npos) {
    google::protobuf::StringValue text;
    text.set_value(argument);
    if (command == "tell") return client.tell(name, text).map(told);
    GOAKT_TRY(text, client.ask<google::protobuf::StringValue>(name, text, kTimeout));
    return text.value();
  }
  const goakt::GrainId grain(name);
  grains::Add add;
  add.set_amount(std::stoi(argument));
  if (command == "tell") return client.tell(grain, add).map(told);
  GOAKT_TRY(const auto total,
            client.ask<grains::Total>(grain, goakt::with_key(key, add), kTimeout));
  return std::to_string(total.value()) + ' ' + total.node();
}

}  // namespace

int main(int argc, char** argv) {
  const auto client = goakt::Client::create({.nodes = {argv + 1, argv + argc},
                                             .tls_ca = variable("CLIENT_CA"),
                                             .tls_cert = variable("CLIENT_CERT"),
                                             .tls_key = variable("CLIENT_KEY"),
                                             .token = variable("CLIENT_TOKEN"),
                                             .timeout = kTimeout,
                                             .connect_timeout = kTimeout});
  if (!client) {
    std::cerr << client.error().message() << '\n';
    return 1;
  }
  for (std::string line; std::getline(std::cin, line);) {
    const auto result = run(**client, line);
    std::string text = result ? "ok " + *result
                              : std::string(goakt::error_name(result.error().code())) + ' ' +
                                    result.error().message();
    std::erase(text, '\n');
    std::cout << text << std::endl;
  }
}
