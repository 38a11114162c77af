#include "goakt/net/nats/key_value.h"

#include "goakt/base/mutex.h"
#include "goakt/net/nats/internal/handles.h"

#include <algorithm>
#include <map>
#include <utility>

namespace goakt::nats {

namespace {

constexpr std::chrono::seconds kHeartbeat{2};

Entry convert(kvEntry* raw) {
  const auto size = static_cast<std::size_t>(kvEntry_ValueLen(raw));
  return {.key = kvEntry_Key(raw),
          .value = size == 0 ? std::string()
                             : std::string(static_cast<const char*>(kvEntry_Value(raw)), size),
          .revision = kvEntry_Revision(raw)};
}

int size_of(std::string_view value) {
  return static_cast<int>(std::min<std::size_t>(value.size(), INT32_MAX));
}

}  // namespace

struct Watch::Impl {
  Impl(jsCtx* js, EndedSubscriptions& of_client, const std::string& bucket)
      : context(js), ended(of_client), stream("KV_" + bucket), prefix("$KV." + bucket + ".") {}

  ~Impl() { end(); }

  // The library's own watches are not used: their destructor races with its thread that begins them
  // anew after a lost connection.
  Status begin() GOAKT_REQUIRES(mutex);
  void end() GOAKT_REQUIRES(mutex);
  Change convert(natsMsg* message);

  jsCtx* const context;
  EndedSubscriptions& ended;
  const std::string stream;
  const std::string prefix;
  // Of the thread that calls next().
  bool is_caught_up = false;
  bool has_reported_that = false;

  Mutex mutex;
  bool is_cancelled GOAKT_GUARDED_BY(mutex) = false;
  // Only the thread that calls next() replaces it.
  Handle<natsSubscription> subscription GOAKT_GUARDED_BY(mutex);
};

Status Watch::Impl::begin() {
  jsSubOptions options;
  jsSubOptions_Init(&options);
  options.Stream = stream.c_str();
  options.Config.DeliverPolicy = js_DeliverLastPerSubject;
  options.Config.AckPolicy = js_AckNone;
  // If several are missing, the server has forgotten the watch.
  options.Config.Heartbeat = std::chrono::nanoseconds(kHeartbeat).count();
  natsSubscription* raw = nullptr;
  GOAKT_CHECK(check(ended.destroy_after([&] {
    return js_SubscribeSync(&raw, context, (prefix + ">").c_str(), nullptr, &options, nullptr);
  })));
  subscription.reset(raw);
  jsConsumerInfo* info = nullptr;
  GOAKT_CHECK(check(natsSubscription_GetConsumerInfo(&info, raw, nullptr, nullptr)));
  is_caught_up = info->NumPending + info->Delivered.Consumer == 0;
  has_reported_that = false;
  jsConsumerInfo_Destroy(info);
  return {};
}

void Watch::Impl::end() {
  if (!subscription) return;
  // Unlike natsSubscription_Unsubscribe, this does not wait for the server to delete the consumer.
  natsSubscription_AutoUnsubscribe(subscription.get(), 1);
  ended.add(std::move(subscription));
}

Change Watch::Impl::convert(natsMsg* message) {
  Change change{.kind = Change::Kind::put};
  const char* operation = nullptr;
  if (natsMsgHeader_Get(message, "KV-Operation", &operation) == NATS_OK)
    change.kind = Change::Kind::removed;
  change.entry.key = std::string(natsMsg_GetSubject(message)).substr(prefix.size());
  change.entry.value.assign(natsMsg_GetData(message),
                            static_cast<std::size_t>(natsMsg_GetDataLength(message)));
  jsMsgMetaData* details = nullptr;
  if (natsMsg_GetMetaData(&details, message) == NATS_OK) {
    change.entry.revision = details->Sequence.Stream;
    is_caught_up = is_caught_up || details->NumPending == 0;
    jsMsgMetaData_Destroy(details);
  }
  return change;
}

Watch::Watch(std::unique_ptr<Impl> impl) : impl_(std::move(impl)) {}

Watch::Watch(Watch&&) noexcept = default;
Watch& Watch::operator=(Watch&&) noexcept = default;
Watch::~Watch() = default;

Result<Change> Watch::next(Duration timeout) {
  const TimePoint end = SystemClock::instance().now() + timeout;
  for (;;) {
    natsSubscription* subscription = nullptr;
    {
      MutexLock lock(impl_->mutex);
      if (impl_->is_cancelled) return fail(ErrorCode::request_canceled);
      if (!impl_->subscription) {
        if (Status begun = impl_->begin(); !begun) {
          impl_->end();
          return unexpected(std::move(begun).error());
        }
      }
      subscription = impl_->subscription.get();
    }
    if (impl_->is_caught_up && !impl_->has_reported_that) {
      impl_->has_reported_that = true;
      return Change{.kind = Change::Kind::caught_up};
    }
    const std::int64_t left = (end - SystemClock::instance().now()) / std::chrono::milliseconds(1);
    natsMsg* message = nullptr;
    const natsStatus status =
        natsSubscription_NextMsg(&message, subscription, std::max<std::int64_t>(left, 1));
    if (status == NATS_OK) {
      const Handle<natsMsg> owner(message);
      if (std::string_view(natsMsg_GetSubject(message)).starts_with(impl_->prefix))
        return impl_->convert(message);
      return fail(ErrorCode::connection_lost, "NATS has sent a message that is not of the bucket");
    }
    if (status == NATS_TIMEOUT) return unexpected(error_of(status));
    // It was cancelled, or begins anew.
    MutexLock lock(impl_->mutex);
    if (!impl_->is_cancelled) impl_->end();
  }
}

void Watch::cancel() {
  MutexLock lock(impl_->mutex);
  impl_->is_cancelled = true;
  if (impl_->subscription) natsSubscription_Unsubscribe(impl_->subscription.get());
}

struct Bucket::Impl {
  std::shared_ptr<EndedSubscriptions> ended;
  Handle<jsCtx> context;
  Handle<kvStore> store;
  std::chrono::milliseconds timeout;
};

Bucket::Bucket(std::unique_ptr<Impl> impl) : impl_(std::move(impl)) {}

Bucket::Bucket(Bucket&&) noexcept = default;
Bucket& Bucket::operator=(Bucket&&) noexcept = default;
Bucket::~Bucket() = default;

Result<Bucket> Bucket::open(const Client& client, const BucketOptions& options) {
  jsOptions limits;
  jsOptions_Init(&limits);
  limits.Wait = options.timeout.count();
  jsCtx* raw_context = nullptr;
  GOAKT_CHECK(
      check(natsConnection_JetStream(&raw_context, client.impl_->connection.get(), &limits)));
  Handle<jsCtx> context(raw_context);
  kvStore* store = nullptr;
  natsStatus status = js_KeyValue(&store, raw_context, options.name.c_str());
  if (status == NATS_NOT_FOUND) {
    kvConfig config;
    kvConfig_Init(&config);
    config.Bucket = options.name.c_str();
    config.TTL = std::chrono::nanoseconds(options.ttl).count();
    status = js_CreateKeyValue(&store, raw_context, &config);
  }
  if (status == NATS_NO_RESPONDERS)
    return fail(ErrorCode::unreachable, "the NATS server has no JetStream, or it does not respond");
  GOAKT_CHECK(check(status));
  auto impl = std::make_unique<Impl>();
  impl->ended = client.impl_->ended;
  impl->context = std::move(context);
  impl->store.reset(store);
  impl->timeout = options.timeout;
  return Bucket(std::move(impl));
}

Result<std::chrono::nanoseconds> Bucket::ttl() const {
  kvStatus* raw = nullptr;
  GOAKT_CHECK(check(kvStore_Status(&raw, impl_->store.get())));
  const Handle<kvStatus> owner(raw);
  return std::chrono::nanoseconds(kvStatus_TTL(raw));
}

Result<std::optional<Entry>> Bucket::get(const std::string& key) const {
  kvEntry* raw = nullptr;
  const natsStatus status = kvStore_Get(&raw, impl_->store.get(), key.c_str());
  if (status == NATS_NOT_FOUND) return std::nullopt;
  GOAKT_CHECK(check(status));
  const Handle<kvEntry> owner(raw);
  return convert(raw);
}

Result<std::vector<Entry>> Bucket::list() const {
  GOAKT_TRY(Watch all, watch());
  const TimePoint limit = SystemClock::instance().now() + impl_->timeout;
  // An entry that is written meanwhile is reported again.
  std::map<std::string, Change> latest;
  for (;;) {
    GOAKT_TRY(Change change, all.next(limit - SystemClock::instance().now()));
    if (change.kind == Change::Kind::caught_up) break;
    latest[change.entry.key] = std::move(change);
  }
  std::vector<Entry> entries;
  for (auto& [key, change] : latest)
    if (change.kind == Change::Kind::put) entries.push_back(std::move(change.entry));
  std::sort(entries.begin(), entries.end(),
            [](const Entry& a, const Entry& b) { return a.revision < b.revision; });
  return entries;
}

Result<std::uint64_t> Bucket::put(const std::string& key, std::string_view value) {
  std::uint64_t revision = 0;
  GOAKT_CHECK(
      check(kvStore_Put(&revision, impl_->store.get(), key.c_str(), value.data(), size_of(value))));
  return revision;
}

Result<std::optional<std::uint64_t>> Bucket::put_if(const std::string& key, std::string_view value,
                                                    std::uint64_t revision) {
  std::uint64_t written = 0;
  kvStore* store = impl_->store.get();
  const natsStatus status =
      revision == 0
          ? kvStore_Create(&written, store, key.c_str(), value.data(), size_of(value))
          : kvStore_Update(&written, store, key.c_str(), value.data(), size_of(value), revision);
  if (status == NATS_OK) return written;
  Error error = error_of(status);
  // The library has no status of its own for another revision.
  if (status != NATS_ERR) return unexpected(std::move(error));
  GOAKT_TRY(const auto current, get(key));
  if ((current ? current->revision : 0) != revision) return std::nullopt;
  return unexpected(std::move(error));
}

Status Bucket::remove(const std::string& key) {
  return check(kvStore_Delete(impl_->store.get(), key.c_str()));
}

Result<Watch> Bucket::watch() const {
  auto impl = std::make_unique<Watch::Impl>(impl_->context.get(), *impl_->ended,
                                            kvStore_Bucket(impl_->store.get()));
  {
    MutexLock lock(impl->mutex);
    GOAKT_CHECK(impl->begin());
  }
  return Watch(std::move(impl));
}

}  // namespace goakt::nats
