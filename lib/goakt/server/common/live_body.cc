#include "goakt/server/common/live_body.h"

#include "goakt/base/mutex.h"
#include "goakt/net/bytes.h"
#include "goakt/net/http/server/responder.h"

#include <optional>

namespace goakt::server {

namespace {

// The owner of net::Bytes that are shared.
struct SharedTextOwner {
  SharedText text;

  const char* data() const { return text->data(); }

  std::size_t size() const { return text->size(); }
};

}  // namespace

// Implements LiveBody by writing to the HTTP stream and tracking how many bytes are still unsent.
// The State owns the stream, so the stream's callbacks hold only weak pointers to the State.
class LiveBody::State : public std::enable_shared_from_this<State> {
 public:
  State(ObjectWriter writer, http::server::Stream stream)
      : format(writer.format()), writer_(std::move(writer)), stream_(std::move(stream)) {}

  void watch(std::function<void()> changed) {
    MutexLock lock(mutex_);
    if (writer_) changed_.swap(changed);
  }

  void extend_write_timeout(Duration timeout) {
    MutexLock lock(mutex_);
    stream_.extend_write_timeout(timeout);
  }

  bool is_open() const {
    MutexLock lock(mutex_);
    return writer_.has_value();
  }

  bool has_room() const {
    MutexLock lock(mutex_);
    return writer_ && unconfirmed_ < kWindow;
  }

  void put(net::Bytes encoded, std::string_view resume_id) {
    MutexLock lock(mutex_);
    if (!writer_) return;
    if (encoded.size() != 0 && writer_->is_authenticated()) {
      if (std::string first = writer_->take_preceding(); !first.empty())
        send(net::Bytes::own(std::move(first)));
      send(std::move(encoded));
    }
    writer_->resume_after(resume_id);
    if (!flush()) report(lock);
  }

  // Without a reason, there is no last object.
  void end(std::string_view reason, const ProblemDetails* problem) {
    std::function<void()> unwatched;  // It is destroyed without the lock.
    MutexLock lock(mutex_);
    unwatched.swap(changed_);
    if (writer_) close(reason.empty() ? "" : writer_->take_last(reason, problem));
  }

  // Sends what has become due, and waits until the next thing may be.
  void tick() {
    MutexLock lock(mutex_);
    if (!writer_) return;
    if (stream_.is_canceled()) close(writer_->take_last());
    if (!writer_ || !flush()) return report(lock);
    stream_.wait(writer_->time_left(), [weak = weak_from_this()] {
      if (const auto self = weak.lock()) self->tick();
    });
  }

  const ObjectWriter::Format format;

 private:
  // Returns false if the body has ended.
  bool flush() GOAKT_REQUIRES(mutex_) {
    ObjectWriter::Chunk chunk = writer_->take();
    if (chunk.end)
      close(std::move(chunk.text));
    else if (!chunk.text.empty())
      send(net::Bytes::own(std::move(chunk.text)));
    return !chunk.end;
  }

  // It asks for a confirmation at half of the window, so that a fast client always has room.
  void send(net::Bytes bytes) GOAKT_REQUIRES(mutex_) {
    unconfirmed_ += bytes.size();
    if (is_confirming_ || unconfirmed_ < kWindow / 2) return stream_.write(std::move(bytes));
    is_confirming_ = true;
    stream_.write(std::move(bytes), [weak = weak_from_this(), sent = unconfirmed_] {
      if (const auto self = weak.lock()) self->confirm(sent);
    });
  }

  void confirm(std::size_t sent) {
    MutexLock lock(mutex_);
    if (!writer_) return;
    const bool was_full = unconfirmed_ >= kWindow;
    unconfirmed_ -= sent;
    is_confirming_ = false;
    if (unconfirmed_ >= kWindow / 2) send({});
    if (was_full && unconfirmed_ < kWindow) report(lock);
  }

  void close(std::string last) GOAKT_REQUIRES(mutex_) {
    writer_.reset();
    stream_.write(std::move(last));
    stream_.end();
  }

  void report(MutexLock& lock) GOAKT_NO_THREAD_SAFETY_ANALYSIS {
    const std::function<void()> changed = changed_;
    lock.unlock();
    if (changed) changed();
  }

  mutable Mutex mutex_;
  std::optional<ObjectWriter> writer_ GOAKT_GUARDED_BY(mutex_);  // empty after the end
  http::server::Stream stream_ GOAKT_GUARDED_BY(mutex_);
  std::function<void()> changed_ GOAKT_GUARDED_BY(mutex_);
  // The bytes that may still wait in the connection.
  std::size_t unconfirmed_ GOAKT_GUARDED_BY(mutex_) = 0;
  bool is_confirming_ GOAKT_GUARDED_BY(mutex_) = false;
};

Response LiveBody::respond(ObjectWriter writer, std::function<void(LiveBody)> begin) {
  Response response;
  response.content_type = writer.content_type();
  response.place = writer.take_place();
  response.subscribe = [writer = std::move(writer),
                        begin = std::move(begin)](http::server::Stream stream) mutable {
    const auto state = std::make_shared<State>(std::move(writer), std::move(stream));
    begin(LiveBody(state));
    state->tick();
  };
  return response;
}

LiveBody& LiveBody::operator=(LiveBody&& other) noexcept {
  LiveBody taken(std::move(other));
  std::swap(state_, taken.state_);
  return *this;
}

LiveBody::~LiveBody() {
  if (state_) state_->end({}, nullptr);
}

void LiveBody::watch(std::function<void()> changed) {
  state_->watch(std::move(changed));
}

void LiveBody::extend_write_timeout(Duration timeout) {
  state_->extend_write_timeout(timeout);
}

bool LiveBody::is_open() const {
  return state_->is_open();
}

bool LiveBody::has_room() const {
  return state_->has_room();
}

ObjectWriter::Format LiveBody::format() const {
  return state_->format;
}

void LiveBody::put(std::string_view json, std::string_view id, std::string_view type) {
  std::string text;
  ObjectWriter::encode(text, format(), json, id, type);
  state_->put(net::Bytes::own(std::move(text)), id);
}

void LiveBody::put(SharedText encoded, std::string_view resume_id) {
  state_->put(net::Bytes::own(SharedTextOwner{std::move(encoded)}), resume_id);
}

void LiveBody::end(std::string_view reason, const ProblemDetails* problem) {
  state_->end(reason, problem);
}

}  // namespace goakt::server
