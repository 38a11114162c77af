#include "goakt/cluster/lease/store_lease.h"

#include "goakt/cluster/lease/lease_policy.h"
#include "goakt/cluster/members/split_brain/split_brain_resolver.h"

#include <utility>

namespace goakt::cluster {

StoreLease::StoreLease(Clock& clock, Executor executor, StoreLeaseOptions options)
    : options_(std::move(options)),
      policy_(std::make_unique<LeasePolicy>(options_.node, LeaseTimes::of(options_.timeout),
                                            options_.predecessor, options_.random_seed)),
      strand_(std::make_shared<coro::Strand>(clock, std::move(executor))) {}

StoreLease::~StoreLease() {
  close();
}

void StoreLease::start(SplitBrainResolver& resolver) {
  // The resolver may outlive this object, but a closed strand runs no input.
  resolver.on_report_changed(
      [this, strand = strand_] { strand->dispatch([this] { changed_.set(); }); });
  start_with(std::bind_front(&SplitBrainResolver::report_cluster, &resolver));
}

void StoreLease::start(std::function<Sessions()> sessions) {
  // A member that is not present may still have a session, so only its expiry removes it.
  start_with([sessions = std::move(sessions)](const LeaseFacts&) {
    const Sessions now = sessions();
    return ClusterReport{
        .role = now.has_own ? ClusterReport::Role::accepted : ClusterReport::Role::retired,
        .members = now.others,
        .active_peers = now.others};
  });
}

void StoreLease::start_with(Reporter reporter) {
  strand_->run([&] {
    reporter_ = std::move(reporter);
    is_running_ = true;
    strand_->start(run());
  });
}

void StoreLease::wake() {
  strand_->dispatch([this] { changed_.set(); });
}

void StoreLease::set_datacenters(DatacenterFacts facts) {
  strand_->run([&] {
    if (!policy_->set_datacenters(std::move(facts))) return;
    report();
    changed_.set();
  });
}

void StoreLease::report() {
  strand_->output([this, status = policy_->status()] { options_.on_status(status); });
}

void StoreLease::leave(Callback<void> done) {
  strand_->serve<void>(std::move(done), [this] {
    auto left = leaving_.add();
    if (!is_running_) leaving_.finish(*strand_, {});
    changed_.set();
    return left;
  });
}

void StoreLease::close() {
  strand_->close();
}

LeaseStatus StoreLease::status() const {
  return strand_->access([this] { return policy_->status(); });
}

coro::Task<> StoreLease::run() {
  TimePoint due = strand_->now();
  bool was_renewing = false;
  while (leaving_.empty()) {
    // Each decision rests on a cluster report that is newer than the record.
    const Result<ClusterReport> cluster = co_await collect_report();
    const TimePoint now = strand_->now();
    storage::LeaseRequest request = policy_->next_request(now, *cluster);
    // A node that continues after a pause needs a renewal before it can serve.
    const bool resumes = !std::exchange(was_renewing, request.renews) && request.renews;
    if (request.change || resumes || now >= due) {
      due = now + LeaseTimes::of(options_.timeout).interval();
      (void)co_await exchange(std::move(request));
    } else {
      co_await changed_.wait_for(due - now);
    }
  }
  const Status left = co_await withdraw();
  is_running_ = false;
  leaving_.finish(*strand_, left);
}

coro::Pending<Result<ClusterReport>> StoreLease::collect_report() {
  return strand_->call<ClusterReport>([this, facts = policy_->facts()](const auto& done) {
    ClusterReport cluster = reporter_(facts);
    cluster.may_enter = options_.may_enter(cluster.active_peers);
    done(std::move(cluster));
  });
}

coro::Task<Status> StoreLease::exchange(storage::LeaseRequest request) {
  const TimePoint sent = strand_->now();
  auto response = strand_->call_posted<storage::LeaseView>(
      [this, request](auto done) { options_.exchange(request, std::move(done)); });
  Result<storage::LeaseView> view = co_await response;
  if (view)
    policy_->on_response(request, sent, strand_->now(), *view);
  else
    policy_->on_error(view.error());
  report();
  if (!view) co_return unexpected(std::move(view).error());
  co_return Status();
}

coro::Task<Status> StoreLease::withdraw() {
  // A change fails only if another one has succeeded, as when all nodes stop together.
  while (true) {
    Status exchanged = co_await exchange(policy_->leave());
    if (!exchanged || !policy_->is_listed()) co_return exchanged;
  }
}

}  // namespace goakt::cluster
