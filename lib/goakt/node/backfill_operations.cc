#include "goakt/node/backfill_operations.h"

#include "goakt/base/problem/problem.h"
#include "goakt/node/datacenter_role.h"
#include "goakt/node/operations/local_node.h"
#include "goakt/node/operations/maintenance.h"
#include "goakt/node/operations/operations.h"

#include <algorithm>
#include <cstdint>
#include <string>
#include <tuple>
#include <utility>

namespace goakt::node {

namespace {

class ReportedBackfill final : public BackfillOperation {
 public:
  ReportedBackfill(operations::Operations& operations, const BackfillPlan& plan)
      : operations_(operations),
        operation_(operations.begin({"index.backfill", plan.kind, "goaktd", ""})),
        indexes_(plan.indexes) {
    operation_->set_phase(plan.is_cleanup ? "removing unused entries" : "indexing " + plan.indexes);
  }

  ~ReportedBackfill() override {
    if (operation_->has_finished()) return;
    operations_.cancel(*operation_);
    operations_.finish(*operation_, {});
  }

  void set_estimate(std::int64_t grains) override {
    estimate_ = static_cast<std::uint64_t>(grains);
    show_total();
  }

  void on_written(std::int64_t grains) override {
    handled_ += static_cast<std::uint64_t>(grains);
    show_total();
    operation_->item_done(static_cast<std::uint64_t>(grains));
  }

  void on_failed(const std::string& id, const Error& why) override {
    ++handled_;
    operation_->item_failed({id, "actor", problem_of(why.code()), why.message()});
  }

  bool is_cancelled() const override { return operation_->is_cancelled(); }

  void finish(const Status& outcome) override {
    if (outcome) operation_->set_total(handled_);
    operation_->add_result({{"indexes", indexes_}});
    operations_.finish(*operation_, outcome);
  }

 private:
  // Rows that older nodes save again are written more than once.
  void show_total() {
    if (estimate_ != 0) operation_->set_total(std::max(estimate_, handled_));
  }

  operations::Operations& operations_;
  const operations::OperationPtr operation_;
  const std::string indexes_;
  std::uint64_t estimate_ = 0;
  std::uint64_t handled_ = 0;
};

bool can_backfill(const cluster::MemberStatus& member, std::string_view kind) {
  return member.has_grain_kind(kind) && !member.lacks_database;
}

bool is_newer_process(const cluster::MemberStatus& a, const cluster::MemberStatus& b) {
  const auto order = cluster::compare_versions(a.app_version, b.app_version);
  if (order != 0) return order > 0;
  if (a.is_outdated_by(b)) return false;
  return b.is_outdated_by(a) || std::tie(a.birthdate, a.id) > std::tie(b.birthdate, b.id);
}

}  // namespace

bool BackfillOperations::is_responsible(std::string_view kind) const {
  if (joins_cluster_ && node_.cluster() == nullptr) return false;
  if (const DatacenterRole* const datacenter = node_.datacenter_role();
      datacenter != nullptr && datacenter->status().forwards_durable())
    return false;
  if (node_.registry() == nullptr) return true;
  const cluster::ClusterView view = node_.view();
  const cluster::MemberStatus& own = view.self().status;
  return !view.any_peer([&](const cluster::MemberStatus& other) {
    return can_backfill(other, kind) && (!can_backfill(own, kind) || is_newer_process(other, own));
  });
}

std::unique_ptr<BackfillOperation> BackfillOperations::begin(const BackfillPlan& plan) {
  return std::make_unique<ReportedBackfill>(operations_, plan);
}

}  // namespace goakt::node
