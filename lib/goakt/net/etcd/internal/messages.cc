#include "goakt/net/etcd/internal/messages.h"

#include "goakt/base/formats/json.h"
#include "goakt/base/formats/plain_text.h"
#include "goakt/base/text.h"

#include <algorithm>
#include <charconv>
#include <utility>

namespace goakt::etcd {

namespace {

// Of an error that is not JSON.
constexpr std::size_t kMaxLine = 300;

// etcd leaves out fields with default values, so a missing field is not an error.
const Json& field(const Json& json, const char* key) {
  static const Json kNone;
  const Json* const found = json.find(key);
  return found == nullptr ? kNone : *found;
}

// 64-bit integers are strings.
std::int64_t integer(const Json& json, const char* key) {
  const std::string text = json.text(key);
  std::int64_t number = 0;
  std::from_chars(text.data(), text.data() + text.size(), number);
  return number;
}

Result<Json> parse(std::string_view body) {
  auto json = Json::parse(body);
  if (!json || !json->is_object())
    return fail(ErrorCode::invalid_response, "etcd's response is not a JSON object");
  return json;
}

tl::unexpected<Error> incomplete() {
  return fail(ErrorCode::invalid_response, "etcd's response is incomplete");
}

// Even an empty store has the revision 1, so the header is what tells an empty result from any
// other object.
Result<Revision> revision_of(const Json& response) {
  const Revision revision = integer(field(response, "header"), "revision");
  if (revision <= 0) return incomplete();
  return revision;
}

Result<KeyValue> entry_of(const Json& json) {
  auto key = base64_decode(json.text("key"));
  auto value = base64_decode(json.text("value"));
  const Revision revision = integer(json, "mod_revision");
  if (!key || key->empty() || !value || revision <= 0) return incomplete();
  return KeyValue{*std::move(key), *std::move(value), revision, integer(json, "lease")};
}

Result<std::vector<KeyValue>> entries_of(const Json& range) {
  const Json& items = field(range, "kvs");
  if (!range.is_object() || (!items.is_null() && !items.is_array())) return incomplete();
  std::vector<KeyValue> entries;
  for (const Json& json : items.items()) {
    GOAKT_TRY(KeyValue entry, entry_of(json));
    entries.push_back(std::move(entry));
  }
  return entries;
}

// Returns the code of gRPC for an error that has none, such as that of a proxy.
int code_of_status(int status) {
  if (status == 401) return Rejection::kUnauthenticated;
  if (status == 404) return Rejection::kUnimplemented;
  return status >= 500 || status == 408 || status == 429 ? Rejection::kUnavailable
                                                         : Rejection::kInvalidArgument;
}

Json read(const std::string& key) {
  Json range = {{"key", base64_encode(key)}};
  return {{"request_range", std::move(range)}};
}

// Returns the first key behind all keys that start with `prefix`. "\0" means: no end.
std::string end_of(std::string prefix) {
  while (!prefix.empty() && prefix.back() == '\xff') prefix.pop_back();
  if (prefix.empty()) return std::string(1, '\0');
  ++prefix.back();
  return prefix;
}

// An empty key is not allowed: "\0" is the first one.
std::string start_of(const std::string& prefix) {
  return prefix.empty() ? std::string(1, '\0') : prefix;
}

Json operation(const Write& write) {
  if (!write.value) return {{"request_delete_range", {{"key", base64_encode(write.key)}}}};
  Json put = {{"key", base64_encode(write.key)}, {"value", base64_encode(*write.value)}};
  if (write.lease != 0) put["lease"] = std::to_string(write.lease);
  if (write.keeps_lease) put["ignore_lease"] = true;
  return {{"request_put", std::move(put)}};
}

Json operation(const Transaction& transaction) {
  Json compare = Json::array();
  Json success = Json::array();
  Json failure = Json::array();
  for (const Condition& condition : transaction.conditions) {
    const bool is_any = condition.revision == Condition::kAnyRevision;
    compare.push_back({{"result", is_any ? "GREATER" : "EQUAL"},
                       {"target", "MOD"},
                       {"key", base64_encode(condition.key)},
                       {"mod_revision", std::to_string(is_any ? 0 : condition.revision)}});
    if (condition.revision != 0 && !condition.value.empty())
      compare.push_back({{"result", "EQUAL"},
                         {"target", "VALUE"},
                         {"key", base64_encode(condition.key)},
                         {"value", base64_encode(condition.value)}});
    failure.push_back(read(condition.key));
  }
  for (const Write& write : transaction.writes) success.push_back(operation(write));
  return {{"request_txn",
           {{"compare", std::move(compare)},
            {"success", std::move(success)},
            {"failure", std::move(failure)}}}};
}

}  // namespace

std::string encode_gets(std::span<const KeyRead> keys) {
  Json reads = Json::array();
  for (const KeyRead& one : keys) reads.push_back(read(one.key));
  return Json{{"success", std::move(reads)}}.dump();
}

Result<std::vector<std::optional<KeyValue>>> decode_gets(std::string_view body, std::size_t keys) {
  GOAKT_TRY(const Json json, parse(body));
  const auto responses = json.items("responses");
  if (responses.size() != keys) return incomplete();
  std::vector<std::optional<KeyValue>> results;
  for (const Json& response : responses) {
    GOAKT_TRY(auto entries, entries_of(field(response, "response_range")));
    results.push_back(entries.empty() ? std::nullopt : std::optional(std::move(entries.front())));
  }
  return results;
}

std::string encode_page(const std::string& prefix, const std::string& start, Revision revision,
                        int limit) {
  return Json{{"key", base64_encode(start.empty() ? start_of(prefix) : start)},
              {"range_end", base64_encode(end_of(prefix))},
              {"revision", std::to_string(revision)},
              {"limit", std::to_string(limit)}}
      .dump();
}

Result<Page> decode_page(std::string_view body) {
  GOAKT_TRY(const Json json, parse(body));
  GOAKT_TRY(const Revision revision, revision_of(json));
  GOAKT_TRY(auto entries, entries_of(json));
  const bool more = json.is_true("more");
  if (more && entries.empty()) return incomplete();
  return Page{.entries = std::move(entries), .revision = revision, .more = more};
}

std::string encode_transactions(std::span<const Transaction* const> transactions) {
  Json operations = Json::array();
  for (const Transaction* transaction : transactions) operations.push_back(operation(*transaction));
  return Json{{"success", std::move(operations)}}.dump();
}

Result<std::vector<TransactionResult>> decode_transactions(std::string_view body,
                                                           std::size_t transactions) {
  GOAKT_TRY(const Json json, parse(body));
  const auto responses = json.items("responses");
  if (responses.size() != transactions) return incomplete();
  GOAKT_TRY(const Revision revision, revision_of(json));
  std::vector<TransactionResult> results;
  for (const Json& item : responses) {
    const Json& response = field(item, "response_txn");
    if (!response.is_object()) return incomplete();
    TransactionResult result{.succeeded = response.is_true("succeeded"), .revision = revision};
    if (!result.succeeded) {
      for (const Json& range : response.items("responses")) {
        GOAKT_TRY(auto entries, entries_of(field(range, "response_range")));
        for (KeyValue& entry : entries) result.current.push_back(std::move(entry));
      }
    }
    results.push_back(std::move(result));
  }
  return results;
}

std::string encode_grant(std::chrono::seconds ttl) {
  return Json{{"TTL", std::to_string(ttl.count())}}.dump();
}

std::string encode_lease(LeaseId lease) {
  return Json{{"ID", std::to_string(lease)}}.dump();
}

Result<LeaseId> decode_grant(std::string_view body) {
  GOAKT_TRY(const Json json, parse(body));
  const LeaseId lease = integer(json, "ID");
  if (lease == 0) return incomplete();
  return lease;
}

Result<bool> decode_keep_alive(std::string_view body) {
  GOAKT_TRY(const Json json, parse(body));
  const Json& result = field(json, "result");
  if (integer(result, "ID") == 0) return incomplete();
  return integer(result, "TTL") > 0;
}

std::string encode_credentials(const Credentials& credentials) {
  return Json{{"name", credentials.username}, {"password", credentials.password}}.dump();
}

Result<std::string> decode_token(std::string_view body) {
  GOAKT_TRY(const Json json, parse(body));
  std::string token = json.text("token");
  if (token.empty()) return incomplete();
  return token;
}

std::string encode_watch(const std::string& prefix, bool only_deletions, Revision start) {
  Json filters = Json::array();
  if (only_deletions) filters.push_back("NOPUT");
  return Json{{"create_request",
               {{"key", base64_encode(start_of(prefix))},
                {"range_end", base64_encode(end_of(prefix))},
                {"filters", filters},
                {"start_revision", std::to_string(start)}}}}
      .dump();
}

Result<WatchResponse> decode_watch(std::string_view line) {
  GOAKT_TRY(const Json json, parse(line));
  const Json& result = field(json, "result");
  if (!result.is_object()) return fail(ErrorCode::unreachable, decode_rejection(503, line).message);
  WatchResponse response{.revision = integer(field(result, "header"), "revision"),
                         .created = result.is_true("created"),
                         .canceled = result.is_true("canceled"),
                         .compacted = integer(result, "compact_revision")};
  if (response.revision <= 0 && !response.canceled) return incomplete();
  for (const Json& event : result.items("events")) {
    GOAKT_TRY(KeyValue entry, entry_of(field(event, "kv")));
    response.events.push_back(
        {.deleted = event.text("type") == "DELETE", .entry = std::move(entry)});
  }
  return response;
}

bool Rejection::is_temporary() const {
  // A member cancels requests while it stops, and answers a write with "unknown" if it has lost its
  // quorum. The preconditions of our requests are all about the member: since 3.6, that is the code
  // of a learner. The code "resource exhausted" is also that of requests that are too large.
  return code == kCanceled || code == kUnknown || code == kDeadlineExceeded ||
         code == kFailedPrecondition || code == kInternal || code == kUnavailable ||
         message.find("too many requests") != std::string::npos;
}

bool Rejection::is_unauthenticated() const {
  // Signed tokens are valid only until any user or role changes. The user is empty without a token.
  return code == kUnauthenticated || message.ends_with("revision of auth store is old") ||
         message.ends_with("user name is empty");
}

Rejection decode_rejection(int status, std::string_view body) {
  const Json json = Json::parse(body).value_or(Json());
  // Streams put the details into an object.
  const Json& error = field(json, "error");
  const Json& details = error.is_object() ? error : json;
  // The streams of older gateways have another name for the code.
  const char* const code = details.find("grpc_code") != nullptr ? "grpc_code" : "code";
  Rejection rejection{.code = static_cast<int>(integer(details, code)),
                      .message = details.text("message")};
  if (rejection.code == 0) rejection.code = code_of_status(status);
  // Some errors are plain text. That of host-whitelist begins with an empty line.
  body = trimmed(body);
  if (json.is_null()) rejection.message = body.substr(0, std::min(body.find('\n'), kMaxLine));
  if (rejection.message.empty())
    rejection.message = "etcd has responded with the HTTP status " + std::to_string(status);
  return rejection;
}

}  // namespace goakt::etcd
