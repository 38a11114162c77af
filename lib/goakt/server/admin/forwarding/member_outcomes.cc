#include "goakt/server/admin/forwarding/member_outcomes.h"

#include "goakt/actor/inspection/outcomes.h"
#include "goakt/base/async/completion.h"
#include "goakt/node/operations/local_node.h"
#include "goakt/remote/peer_client.h"
#include "goakt/remote/wire/member_requests.h"

#include <memory>
#include <utility>

namespace goakt::admin {

std::string version_of_application(const cluster::Member& member) {
  const cluster::MemberStatus& status = member.status;
  if (!status.app_version.empty() || status.app_build.kinds.empty()) return status.app_version;
  return status.app_build.id();
}

std::vector<Result<Outcomes>> ask_for_outcomes(const std::vector<cluster::Member>& members,
                                               const operations::LocalNode& node,
                                               Duration timeout) {
  std::vector<std::shared_ptr<Completion<Outcomes>>> pending;
  pending.reserve(members.size());
  for (const cluster::Member& member : members)
    pending.push_back(Completion<Outcomes>::of([&](Callback<Outcomes> done) {
      if (member.is_self)
        done(count_outcomes(node.system()));
      else if (node.client() == nullptr)
        done(fail(ErrorCode::remoting_disabled));
      else
        node.client()->call(member.address(), wire::GetOutcomes(), timeout).then(std::move(done));
    }));
  std::vector<Result<Outcomes>> responses;
  responses.reserve(pending.size());
  for (const auto& response : pending) responses.push_back(response->wait());
  return responses;
}

}  // namespace goakt::admin
