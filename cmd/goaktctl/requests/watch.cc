#include "requests/watch.h"

#include "exit_codes.h"
#include "goakt/base/async/poll_loop.h"
#include "goakt/base/formats/volatile_members.h"
#include "interrupt.h"
#include "output/terminal.h"
#include "output/text.h"

#include <algorithm>
#include <unistd.h>
#include <unordered_map>

namespace goaktctl {

namespace {

constexpr std::chrono::milliseconds kMinInterval{100};

// The object without the members that change all the time.
Json stable_part(Json object) {
  for (const std::string_view path : goakt::kVolatileMembers) object.erase(path);
  return object;
}

Json change(const char* type, const Json& object) {
  return {{"type", type}, {"object", object}};
}

// A pipe cannot be redrawn, so each text that differs from the last follows it after an empty line.
int append_texts(Session& session, std::string last, std::chrono::milliseconds interval,
                 const DrawText& draw) {
  exit_with_reader();
  session.out().raw(last);
  for (goakt::PollLoop poll(std::max(interval, kMinInterval)); session.out().flush();) {
    poll.pause();
    int exit = Exit::ok;
    if (auto text = draw(exit); text && *text != last) {
      last = *std::move(text);
      session.out().raw("\n" + last);
    }
  }
  return Exit::broken_pipe;
}

}  // namespace

std::string identity_of(const Schema& schema, const Json& object) {
  // Names of actors are unique among siblings only, and most other keys on their node only.
  const std::string key = object.text("address", object.text(schema.key));
  return key.empty() ? key : key + " " + object.text("node");
}

std::vector<Json> changes_between(const Schema& schema, std::span<const Json> before,
                                  std::span<const Json> after) {
  std::unordered_map<std::string, const Json*> missing;
  for (const Json& object : before) missing.emplace(identity_of(schema, object), &object);
  std::vector<Json> changes;
  for (const Json& object : after) {
    const auto it = missing.find(identity_of(schema, object));
    if (it == missing.end()) {
      changes.push_back(change("added", object));
    } else {
      if (stable_part(*it->second) != stable_part(object))
        changes.push_back(change("changed", object));
      missing.erase(it);
    }
  }
  for (const Json& object : before)
    if (missing.contains(identity_of(schema, object))) changes.push_back(change("removed", object));
  return changes;
}

int watch_text(Session& session, const std::string& title, std::chrono::milliseconds interval,
               const DrawText& draw) {
  int exit = Exit::ok;
  auto text = draw(exit);
  if (!text) return exit;
  if (!is_terminal(STDOUT_FILENO)) return append_texts(session, *std::move(text), interval, draw);
  std::string last;
  Terminal terminal;
  for (goakt::PollLoop poll(std::max(interval, kMinInterval));;) {
    const auto now = std::chrono::system_clock::now();
    std::string head = title;
    if (interval.count() > 0)
      head += "   every " + short_duration(std::chrono::duration<double>(interval).count());
    head += "   " + format_time(now).substr(11, 8) + " UTC   Ctrl-C to exit";
    if (!text) head += "   -- no response --";
    if (text) last = std::move(*text);
    terminal.draw(head + "\n\n" + last);
    if (!session.out().flush()) return Exit::broken_pipe;
    poll.pause();
    text = draw(exit);
  }
}

int watch_list(Session& session, const Schema& schema, std::chrono::milliseconds interval,
               const FetchList& fetch) {
  if (session.out().is_table()) {
    return watch_text(session, schema.noun, interval, [&](int& exit) -> std::optional<std::string> {
      const auto objects = fetch(exit);
      if (!objects) return std::nullopt;
      return session.out().table(schema, *objects);
    });
  }
  exit_with_reader();
  int exit = Exit::ok;
  auto objects = fetch(exit);
  if (!objects) return exit;
  std::vector<Json> before;
  for (goakt::PollLoop poll(std::max(interval, kMinInterval));;) {
    if (objects) {
      for (const Json& each : changes_between(schema, before, *objects))
        session.out().document_line(each);
      if (!session.out().flush()) return Exit::broken_pipe;
      before = std::move(*objects);
    }
    poll.pause();
    objects = fetch(exit);
  }
}

int watch_object(Session& session, const Schema& schema, std::chrono::milliseconds interval,
                 const std::string& target) {
  bool was_found = false;
  return watch_list(session, schema, interval, [&](int& exit) -> std::optional<std::vector<Json>> {
    auto answer = session.client().get(session.with_node(target));
    // An object that does not exist any more is an empty list, so that it is
    // reported as removed.
    if (!answer && was_found && answer.error().exit == Exit::not_found) return std::vector<Json>();
    auto object = session.document(std::move(answer), exit);
    if (!object) return std::nullopt;
    was_found = true;
    return std::vector<Json>{std::move(*object)};
  });
}

}  // namespace goaktctl
