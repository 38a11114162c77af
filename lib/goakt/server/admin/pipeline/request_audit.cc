#include "goakt/server/admin/pipeline/request_audit.h"

#include "goakt/base/formats/json.h"
#include "goakt/base/formats/percent_encoding.h"
#include "goakt/base/formats/safe_text.h"
#include "goakt/base/text.h"
#include "goakt/node/telemetry/audit_log.h"
#include "goakt/server/admin/resources/query_check.h"
#include "goakt/server/admin/rest.h"
#include "goakt/server/common/auth/tokens.h"

#include <algorithm>
#include <chrono>
#include <string>
#include <string_view>

namespace goakt::admin {

namespace {

std::string audited_query(const Request& request) {
  std::string text;
  for (const auto& [name, value] : request.query) {
    if (!text.empty()) text += '&';
    // Any other may hold a token or data of the application, even in its name.
    if (std::ranges::count(kChangeParameters, name) == 0) {
      text += kMasked;
      continue;
    }
    // Such a value has swallowed another parameter, or is a URL with a password.
    const bool is_suspect = value.find_first_of("&=@") != std::string::npos;
    text.append(name).append("=").append(is_suspect ? kMasked : std::string_view(value));
  }
  return text;
}

// Returns the path of the actor that a spawn asks for, as one word, or else nothing. Only its body
// has that name. The body of a request that was rejected may hold anything.
std::string audited_spawn(const Request& request, int status) {
  // A request can also fail before its body has been checked.
  constexpr std::size_t kMaxPath = 4 << 10;
  if (request.method != "POST" || request.route_path() != "/v1/actors" || status / 100 == 4)
    return {};
  const auto body = Json::parse(request.body);
  if (!body) return {};
  std::string path = body->text("name");
  if (path.empty()) return {};
  if (const std::string parent = body->text("parent"); !parent.empty()) path = parent + "/" + path;
  return hint_word("actor", path.substr(0, kMaxPath));
}

}  // namespace

RequestAudit::RequestAudit(const telemetry::AuditLog& log, std::atomic<std::uint64_t>& suppressed,
                           const Clock& clock)
    : log_(log), suppressed_(suppressed), refusals_(kRefusalRate, kRefusalRate, clock) {}

RequestAudit::~RequestAudit() {
  report_suppressed();
}

void RequestAudit::record(const Entry& entry) const {
  write(entry, std::string_view::npos);
}

void RequestAudit::record_batch(std::span<const Batched> requests) const {
  // Collectors of logs cut or split longer lines.
  constexpr std::size_t kLineBytes = 8 << 10;
  std::string text;
  for (const Batched& one : requests) {
    const Request& request = *one.request;
    // The query is decoded, so it could contain the separators.
    std::string query = audited_query(request);
    std::ranges::replace(query, ' ', '+');
    text.append(text.empty() ? "" : "; ").append(request.method).append(" ").append(request.path);
    text.append(query.empty() ? "" : "?").append(query);
    if (const std::string actor = audited_spawn(request, one.status); !actor.empty())
      text.append(" ").append(actor);
    text.append(" ").append(std::to_string(one.status));
    if (text.size() < kLineBytes && &one != &requests.back()) continue;
    log_.log().info("batch", {{"requestId", request.request_id},
                              {"caller", request.caller},
                              {"peer", request.peer},
                              {"role", role_name(request.role)},
                              {"requests", text}});
    text.clear();
  }
}

void RequestAudit::record_refusal(const Entry& entry) {
  const Request& request = entry.request;
  // The caller of a forwarded request is whatever the other node says.
  const bool is_known = request.role != Role::none && !request.is_forwarded && !request.is_relayed;
  if (refusals_.take(is_known ? std::string_view(request.caller) : "", false).count() > 0) {
    ++suppressed_;
    ++unreported_;
    return;
  }
  report_suppressed();
  write(entry, kMaxRefusalText);
}

void RequestAudit::write(const Entry& entry, std::size_t max_text) const {
  const Request& request = entry.request;
  const auto cut = [max_text](std::string_view text) { return text.substr(0, max_text); };
  const std::string query = audited_query(request);
  const std::string actor = audited_spawn(request, entry.status);
  log_.log().info(
      "request",
      {{"requestId", cut(request.request_id)},
       {"caller", cut(request.caller)},
       {"peer", cut(request.peer)},
       {"role", role_name(request.role)},
       {"method", cut(request.method)},
       {"path", cut(request.path)},
       {"query", cut(query)},
       {"actor", cut(actor)},
       {"node", entry.node},
       {"toDc", request.target_datacenter},
       {"status", entry.status},
       {"micros", std::chrono::duration_cast<std::chrono::microseconds>(entry.took).count()},
       {"dryRun", request.dry_run},
       {"bodySha256", request.body.empty() ? std::string() : hex_encode(sha256(request.body))}});
}

void RequestAudit::report_suppressed() {
  if (const std::uint64_t count = unreported_.exchange(0); count != 0)
    log_.log().info("refused requests were not audited", {{"count", count}});
}

}  // namespace goakt::admin
