#include "requests/stream.h"

#include "exit_codes.h"
#include "goakt/base/async/poll_loop.h"
#include "goakt/base/backoff.h"
#include "goakt/base/text.h"
#include "interrupt.h"
#include "output/text.h"

#include <algorithm>

namespace goaktctl {

namespace {

using Clock = std::chrono::steady_clock;

// Limits memory if a server never ends a line.
constexpr std::size_t kMaxLineSize = 64 * 1024 * 1024;

// Splits a streamed response into lines and parses each line as JSON. Lines that are not JSON
// objects are ignored.
class ObjectSplitter {
 public:
  // Returns false if the stream should end.
  bool feed(std::string_view piece, const ReceiveObject& receive) {
    rest_ += piece;
    std::size_t begin = 0;
    for (auto end = rest_.find('\n'); end != std::string::npos; end = rest_.find('\n', begin)) {
      const auto object = Json::parse(std::string_view(rest_).substr(begin, end - begin));
      begin = end + 1;
      if (object && object->is_object() && !receive(*object)) return false;
    }
    rest_.erase(0, begin);
    return rest_.size() < kMaxLineSize;
  }

 private:
  std::string rest_;
};

std::string stream_line(const std::vector<Field>& fields, const Json& object) {
  std::string line;
  for (const Field& field : fields) {
    std::string cell = field.type == FieldType::message ? cell_of(field, object, Now())
                       : field.type == FieldType::actor ? printable(cell_of(field, object, Now()))
                                                        : cell_at(object, field.path);
    const bool is_time = field.type == FieldType::time || field.path == "time";
    // Of "2026-01-02T03:04:05.678Z", only the time of day is shown.
    if (is_time && cell.size() >= 23) cell = cell.substr(11, 12);
    const std::size_t width = is_time ? 12 : 20;
    line += cell + std::string(width - std::min(width, display_width(cell)), ' ') + "  ";
  }
  line.erase(line.find_last_not_of(' ') + 1);
  return line + "\n";
}

// Returns the exit code for a stream that is not resumed. `reason` is empty if the node gave none.
int report_stream_end(Session& session, std::string_view reason) {
  if (reason == "unauthenticated")
    return session.fail(Exit::denied, reason,
                        "the stream has ended, because the credentials are no longer valid");
  if (reason == "node-leaving")
    return session.fail(Exit::not_applied, "stopping",
                        "the stream has ended, because the node stops");
  if (reason.empty())
    return session.fail(Exit::not_applied, "connection-lost", "the stream has ended unexpectedly");
  if (reason == "actor-stopped")
    session.info("-- the trace has ended, because its actor or grain has stopped or moved --");
  return Exit::ok;
}

}  // namespace

goakt::http::Receiver split_objects(ReceiveObject receive) {
  return [splitter = ObjectSplitter(), receive = std::move(receive)](
             std::string_view piece) mutable { return splitter.feed(piece, receive); };
}

std::string gap_text(const Json& gap) {
  const std::string missed = gap.text("missed");
  // A node that has restarted does not know how many events its previous run had.
  return missed.empty()
             ? "-- the node has restarted; events may have been lost --"
             : "-- " + printable(missed) + (missed == "1" ? " event" : " events") + " lost --";
}

int follow(Session& session, goakt::admin::Call call, AtEnd at_end, const ReceiveObject& receive) {
  if (call.method != "GET" && session.settings().on("dry-run")) {
    int exit = Exit::ok;
    session.send(std::move(call), exit);
    return exit;
  }
  exit_with_reader();
  const bool resumes = at_end == AtEnd::resume;
  const auto timeout = session.settings().duration("timeout");
  std::string last_id;
  bool is_done = false;    // `receive` has ended the stream
  std::string end_reason;  // why the node has ended the stream
  Clock::time_point broken_at;
  call.headers.push_back({"Accept", "application/x-ndjson"});
  call.target = session.with_node(call.target);
  constexpr goakt::Backoff kPause{std::chrono::milliseconds(100), std::chrono::seconds(2)};
  for (goakt::PollLoop poll(kPause);; poll.pause()) {
    goakt::admin::Call attempt = call;
    if (!last_id.empty()) attempt.headers.push_back({"Last-Event-ID", last_id});
    const auto receive_object = [&](const Json& object) {
      poll.reset();
      const std::string type = object.text("type");
      // The events of durable actors continue after a cursor, and not after their ids.
      if (auto id = object.text("cursor", object.text("id")); !id.empty()) last_id = std::move(id);
      if (type == "heartbeat") return true;
      if (type == "end") {
        if (resumes)
          session.info("-- the node closed the stream: " + printable(object.text("reason")) +
                       " --");
        end_reason = object.text("reason");
        return false;
      }
      if (type == "gap") {
        session.info(gap_text(object));
        if (session.out().is_table()) return true;
      }
      is_done = !receive(object);
      return !is_done;
    };
    const auto result = session.client().stream(attempt, split_objects(receive_object));
    if (is_done) return Exit::ok;
    if (!resumes && (result || !end_reason.empty())) return report_stream_end(session, end_reason);
    const bool is_temporary = result || result.error().exit == Exit::not_applied;
    // A healthy stream may be silent for longer than the timeout, so that counts from the break.
    if (poll.is_first() || result) broken_at = Clock::now();
    if (!result && (!is_temporary || !resumes || Clock::now() - broken_at > timeout))
      return session.report(result.error());
  }
}

bool has_chosen_columns(Session& session, const Schema& schema) {
  if (session.out().is_table()) session.out().fields(schema);
  return !session.out().unknown_column();
}

int print_stream(Session& session, const Schema& schema, Query query) {
  bool is_broken = false;
  if (!has_chosen_columns(session, schema)) return Exit::usage;
  query.add_switch("follow", true);
  const int exit =
      follow(session, {"GET", query.target(), {}, {}, {}}, AtEnd::resume, [&](const Json& object) {
        print_stream_object(session, schema, object);
        is_broken = !session.out().flush();
        return !is_broken;
      });
  return is_broken ? Exit::broken_pipe : exit;
}

void print_stream_object(Session& session, const Schema& schema, const Json& object) {
  if (session.out().is_table())
    session.out().raw(stream_line(session.out().fields(schema), object));
  else
    session.out().stream_object(schema, object);
}

std::optional<int> add_since(Session& session, Query& query, const std::string& since) {
  std::chrono::milliseconds ago{0};
  if (!since.empty() && goakt::parse_duration(since, ago))
    query.add("since", format_time(std::chrono::system_clock::now() - ago));
  else if (since.empty() || parse_time(since))
    query.add("since", since);
  else
    return session.usage("--since: " + in_quotes(since) +
                         " is neither a duration (10m) nor a time (2026-01-02T03:04:05Z)");
  return std::nullopt;
}

}  // namespace goaktctl
