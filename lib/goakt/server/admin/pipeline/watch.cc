#include "goakt/server/admin/pipeline/watch.h"

#include "goakt/base/formats/volatile_members.h"
#include "goakt/server/admin/resources/object_stream.h"
#include "goakt/server/common/query.h"

#include <map>
#include <thread>

namespace goakt::admin {

namespace {

// Identifies an object in successive responses.
std::string key_of(const Json& object) {
  for (const char* member : {"address", "id", "ref", "name", "key"})
    if (std::string key = object.text(member); !key.empty()) return key;
  return {};
}

// An object of a response, as JSON.
struct WatchedObject {
  std::string text;
  std::string stable;  // without the volatile members
};

class WatchStream final : public ObjectStream {
 public:
  WatchStream(Request request, const Forwarder& forwarder, std::chrono::milliseconds interval)
      : request_(std::move(request)), forwarder_(forwarder), interval_(interval) {}

 protected:
  bool poll() override {
    const auto now = std::chrono::steady_clock::now();
    if (now < next_) {
      // Short waits, so that the stream notices when the node stops.
      std::this_thread::sleep_for(std::min<std::chrono::steady_clock::duration>(
          next_ - now, std::chrono::milliseconds(500)));
      return true;
    }
    next_ = now + interval_;
    forwarder_.locate_again(request_);
    const Response response = forwarder_.dispatch(request_);
    std::map<std::string, WatchedObject> seen;
    if (response.status == 200) {
      if (const auto document = Json::parse(response.body)) {
        if (const auto items = Fields(*document).raws("items")) {
          for (const std::string& item : *items) add(seen, item);
        } else {
          add(seen, document->dump());
        }
      }
    } else if (response.status != 404) {
      return true;  // a temporary failure: the known objects stay
    }
    put_changes(seen);
    return true;
  }

 private:
  static void add(std::map<std::string, WatchedObject>& objects, const std::string& text) {
    auto object = Json::parse(text);
    if (!object || !object->is_object()) return;
    std::string key = key_of(*object);
    for (const std::string_view path : kVolatileMembers) object->erase(path);
    objects.emplace(std::move(key), WatchedObject{text, object->dump()});
  }

  void put_changes(std::map<std::string, WatchedObject>& seen) {
    for (const auto& [key, object] : seen) {
      const auto before = known_.find(key);
      if (before == known_.end())
        put_change("added", object);
      else if (object.stable != before->second.stable)
        put_change("changed", object);
    }
    for (const auto& [key, object] : known_)
      if (!seen.contains(key)) put_change("removed", object);
    known_.swap(seen);
  }

  void put_change(std::string_view type, const WatchedObject& object) {
    Json change;
    change.set("type", type).set_raw("object", object.text);
    put(change, {}, type);
  }

  Request request_;
  const Forwarder& forwarder_;
  const std::chrono::milliseconds interval_;
  std::chrono::steady_clock::time_point next_{};
  std::map<std::string, WatchedObject> known_;
};

}  // namespace

HandlerResult watch(const Request& request, const Forwarder& forwarder,
                    AdminMetrics& admin_metrics) {
  // Some documents are public, but strangers must not occupy the few streams of a node.
  if (request.role == Role::none)
    return problem(Problem::unauthenticated, "watching requires credentials");
  const auto interval = query_number(request, "intervalMs", 2'000, 100, 3'600'000);
  if (!interval) return problem(interval.error());
  Request asked = request;
  // Errors of the request are returned as a response, not in the stream.
  Response first = forwarder.dispatch(asked);
  if (first.status != 200 && first.status != 404) return first;
  if (first.is_stream() || first.content_type != kJsonType) {
    if (first.status == 200)
      return problem(Problem::invalid_argument, "only documents and lists can be watched");
  }
  return open_stream<WatchStream>(request, admin_metrics, std::move(asked), forwarder,
                                  std::chrono::milliseconds(*interval));
}

}  // namespace goakt::admin
