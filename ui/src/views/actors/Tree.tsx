import { gather } from "../../api/gather";
import type { TreeNode } from "../../api/types";
import { Card } from "../../components/Card";
import { Loaded } from "../../components/Loaded";
import { usePoll } from "../../state/poll";
import { byText } from "../../text/order";
import { ActorsPage } from "./ActorsPage";
import { MemberBranch } from "./Branch";

// The search shows what these limits cut off.
const LIMITS = { depth: 3, maxChildren: 8 };

export function Tree() {
  const trees = usePoll((get) => gather<{ root: TreeNode }>(get, "/v1/tree", LIMITS), [], {
    intervalMs: 3_000,
    isScan: true,
  });
  return (
    <ActorsPage>
      <Card title="Supervision tree" command={["tree", "--max-children", String(LIMITS.maxChildren)]}>
        <Loaded from={trees}>
          {({ items }) => (
            <ul class="tree">
              {items.toSorted(byText((tree) => tree.node)).map(({ node, root }) => (
                <MemberBranch
                  key={node}
                  node={node}
                  guardian={root.children?.find(({ name }) => name === "user")}
                />
              ))}
            </ul>
          )}
        </Loaded>
      </Card>
    </ActorsPage>
  );
}
