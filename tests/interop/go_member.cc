#include "tests/interop/go_member.h"

#include "tests/interop/peers.h"

#include <doctest/doctest.h>

#include <algorithm>
#include <csignal>
#include <cstdio>
#include <cstdlib>
#include <fcntl.h>
#include <sched.h>
#include <string_view>
#include <sys/wait.h>
#include <unistd.h>

namespace goakt::gossip {

namespace {

// Returns the number with that key in a line of JSON.
std::size_t number_of(const std::string& line, const std::string& name) {
  const auto at = line.find("\"" + name + "\":");
  REQUIRE_MESSAGE(at != std::string::npos, "no ", name, " in: ", line);
  return static_cast<std::size_t>(std::atoll(line.c_str() + at + name.size() + 3));
}

}  // namespace

GoMember::GoMember(const std::string& name, std::vector<std::string> options,
                   const Location& location) {
  options.insert(options.begin(), testing::go_peer("memberlist-peer", "GOAKT_MEMBERLIST_PEER"));
  // These come first, because the last of two equal flags is effective.
  options.insert(options.begin() + 1,
                 {"-name", name, "-profile", "local", "-tcp-timeout", "20s", "-bind", location.ip,
                  "-port", std::to_string(location.port)});
  run(std::move(options), location.network);
  const auto started = wait_for({"\"event\":\"started\""});
  const auto endpoint = net::Endpoint::parse(
      location.ip, static_cast<std::uint16_t>(started.empty() ? 0 : number_of(started, "port")));
  if (!endpoint || started.empty()) {
    kill();
    ::close(commands_);
    reader_.join();
    ::close(output_);
    FAIL("the member ", name, " has not started");
  }
  endpoint_ = *endpoint;
}

GoMember::~GoMember() {
  kill();
  ::close(commands_);
  reader_.join();
  ::close(output_);
}

void GoMember::run(std::vector<std::string> arguments, int network) {
  int in[2], out[2];
  // Other members must not inherit the pipes, because they would keep them open.
  REQUIRE(::pipe2(in, O_CLOEXEC) == 0);
  REQUIRE(::pipe2(out, O_CLOEXEC) == 0);
  std::vector<char*> raw;
  for (auto& argument : arguments) raw.push_back(argument.data());
  raw.push_back(nullptr);
  pid_ = ::fork();
  REQUIRE(pid_ >= 0);
  if (pid_ == 0) {
    ::dup2(in[0], 0);
    ::dup2(out[1], 1);
    if (network < 0 || ::setns(network, CLONE_NEWNET) == 0) ::execv(raw[0], raw.data());
    ::_exit(127);
  }
  ::close(in[0]);
  ::close(out[1]);
  commands_ = in[1];
  output_ = out[0];
  reader_ = std::thread([this] { read(); });
}

void GoMember::read() {
  std::string rest;
  char buffer[4096];
  for (ssize_t count; (count = ::read(output_, buffer, sizeof buffer)) > 0;) {
    rest.append(buffer, static_cast<std::size_t>(count));
    MutexLock lock(mutex_);
    for (std::size_t end; (end = rest.find('\n')) != std::string::npos; rest.erase(0, end + 1)) {
      const std::string& line = lines_.emplace_back(rest.substr(0, end));
      const bool is_done = line.find("\"event\":\"done\"") != std::string::npos;
      if (is_done || line.find("\"event\":\"error\"") != std::string::npos)
        results_.push_back(is_done);
    }
    changed_.notify_all();
  }
}

void GoMember::kill() {
  if (pid_ <= 0) return;
  ::kill(pid_, SIGKILL);
  ::waitpid(pid_, nullptr, 0);
  pid_ = 0;
}

void GoMember::send_command(const std::string& command) {
  const auto line = command + "\n";
  ++commands_sent_;
  REQUIRE(::write(commands_, line.data(), line.size()) == static_cast<ssize_t>(line.size()));
}

// The result of an earlier send_command() may still arrive, so results are matched by their number.
bool GoMember::run_command(const std::string& command) {
  forget_output();
  send_command(command);
  MutexLock lock(mutex_);
  return changed_.wait_for(lock, kTimeout, [&]() GOAKT_REQUIRES(mutex_) {
    return results_.size() >= commands_sent_;
  }) && results_[commands_sent_ - 1];
}

std::string GoMember::wait_for(const std::vector<std::string>& parts, Duration time) {
  MutexLock lock(mutex_);
  std::string found;
  changed_.wait_for(lock, time, [&]() GOAKT_REQUIRES(mutex_) {
    for (const auto& line : lines_) {
      const bool all = std::all_of(parts.begin(), parts.end(), [&](const std::string& part) {
        return line.find(part) != std::string::npos;
      });
      if (all) found = line;
      if (all) return true;
    }
    return false;
  });
  return found;
}

bool GoMember::has_event(const std::string& event, const std::string& name, const std::string& meta,
                         Duration time) {
  return !wait_for({"\"event\":\"" + event + "\"", "\"name\":\"" + name + "\"",
                    meta.empty() ? "" : "\"meta\":\"" + meta + "\""},
                   time)
              .empty();
}

void GoMember::forget_output() {
  MutexLock lock(mutex_);
  lines_.clear();
}

std::size_t GoMember::count() {
  forget_output();
  send_command("members");
  const auto line = wait_for({"\"event\":\"members\""});
  return line.empty() ? 0 : number_of(line, "count");
}

}  // namespace goakt::gossip
