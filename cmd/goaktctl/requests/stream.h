#pragma once

#include "requests/query.h"
#include "session.h"

#include <functional>
#include <optional>
#include <string>

namespace goaktctl {

// Receives an object of a stream. Returns false to end the stream.
using ReceiveObject = std::function<bool(const Json&)>;

// Returns a receiver of a stream's bytes that passes on all its objects, also heartbeats.
goakt::http::Receiver split_objects(ReceiveObject receive);

enum class AtEnd : std::uint8_t {
  finish,  // the end of the stream is the end of the command
  resume,  // reconnect and continue after the last event that was received
};

// Sends a request whose response is a stream of JSON objects and passes them to `receive`.
// Heartbeats are skipped; lost events are reported on stderr. Returns the exit code; errors have
// been printed.
int follow(Session& session, goakt::admin::Call call, AtEnd at_end, const ReceiveObject& receive);

// What a user is told about an object of the type "gap".
std::string gap_text(const Json& gap);

// Follows a list of the admin API (?follow=true): prints its stored objects, then new ones until
// the command is interrupted.
int print_stream(Session& session, const Schema& schema, Query query);
// Prints an object of a stream; in a table format, with columns of fixed width.
void print_stream_object(Session& session, const Schema& schema, const Json& object);

// Adds the parameter `since` from the value of --since: a duration before now, an RFC 3339 time, or
// nothing. Returns the exit code if the value is invalid.
std::optional<int> add_since(Session& session, Query& query, const std::string& since);

// Checks --columns before a stream begins, because its first object may be long in coming. The
// error is reported when the command has returned.
bool has_chosen_columns(Session& session, const Schema& schema);

}  // namespace goaktctl
