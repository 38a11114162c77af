#include "goakt/plugin/http_client/internal/host_names.h"

#include "goakt/base/limits.h"
#include "goakt/base/thread_role.h"

#include <array>
#include <chrono>
#include <memory>
#include <netdb.h>
#include <sys/socket.h>
#include <system_error>
#include <thread>
#include <utility>

namespace goakt::http_client {

namespace {

// The resolver of the system does not tell how long its answers are valid.
constexpr Duration kAddressRefresh = std::chrono::seconds(30);
// Until then, a name that is in use waits for no lookup, so other names cannot delay it.
constexpr Duration kAddressLifetime = std::chrono::minutes(5);
constexpr std::size_t kMaxKnownNames = 1024;

Result<std::string> look_up_addresses(const std::string& name) {
  addrinfo hints{};
  hints.ai_socktype = SOCK_STREAM;
  addrinfo* first = nullptr;
  if (const int code = ::getaddrinfo(name.c_str(), nullptr, &hints, &first); code != 0) {
    if (name == "localhost") return "127.0.0.1";  // RFC 6761, even if the hosts file lacks it
    return fail(ErrorCode::unreachable,
                std::string("the host name was not resolved: ") + ::gai_strerror(code));
  }
  const std::unique_ptr<addrinfo, void (*)(addrinfo*)> owner(first, &::freeaddrinfo);
  std::string list;
  for (const addrinfo* each = first; each != nullptr; each = each->ai_next) {
    std::array<char, NI_MAXHOST> text{};
    if (::getnameinfo(each->ai_addr, each->ai_addrlen, text.data(), NI_MAXHOST, nullptr, 0,
                      NI_NUMERICHOST) != 0)
      continue;
    const std::string address = text.data();
    // libcurl refuses the whole list if an address has a scope.
    if (address.find('%') != std::string::npos) continue;
    list += list.empty() ? "" : ",";
    list += each->ai_family == AF_INET6 ? "[" + address + "]" : address;
  }
  if (list.empty()) return fail(ErrorCode::unreachable, "the host name has no usable address");
  return list;
}

}  // namespace

HostNames::HostNames(OnResult on_result) : on_result_(std::move(on_result)) {}

const std::string* HostNames::find(const std::string& name) {
  const auto it = known_.find(name);
  const Duration age =
      it != known_.end() ? SystemClock::instance().now() - it->second.since : kAddressLifetime;
  if (age >= kAddressRefresh && !lookups_.contains(name) &&
      !at_limit(Limit::host_lookups, lookups_.size() == kMaxLookups))
    begin_lookup(name);
  return age < kAddressLifetime ? &it->second.addresses : nullptr;
}

// The thread is detached, so that a silent name server does not delay the end of the node.
void HostNames::begin_lookup(const std::string& name) {
  lookups_.insert(name);
  try {
    std::thread([name, on_result = on_result_] {
      name_thread("goakt-lookup", ThreadRole::application);
      on_result(name, look_up_addresses(name));
    }).detach();
  } catch (const std::system_error& error) {
    on_result_(name, fail(ErrorCode::overloaded, error.what()));
  }
}

void HostNames::finish_lookup(const std::string& name, const Result<std::string>& addresses) {
  lookups_.erase(name);
  if (!addresses) return;
  if (at_limit(Limit::host_names, known_.size() >= kMaxKnownNames)) known_.clear();
  known_[name] = {*addresses, SystemClock::instance().now()};
}

}  // namespace goakt::http_client
