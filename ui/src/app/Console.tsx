import { useLayoutEffect, useMemo, useRef } from "preact/hooks";
import type { Problem } from "../api/problem";
import type { Index } from "../api/types";
import { closeDialog, dialog } from "../components/Dialog";
import { Notice } from "../components/Notice";
import { ClusterContext, useMembers } from "../state/cluster";
import { route, type Route } from "../state/route";
import { useStore } from "../state/store";
import { Banners } from "./Banners";
import { ErrorBoundary } from "./ErrorBoundary";
import { Sidebar } from "./Sidebar";
import { entryOf } from "./views";

function CurrentView({ route: { view, parameters } }: { route: Route }) {
  const View = entryOf(view)?.views[view];
  const lacksSubject =
    (["actor", "kind", "member", "log", "configuration"].includes(view) && !parameters.name) ||
    (["grain", "operation"].includes(view) && !parameters.id);
  if (!View || lacksSubject) return <Notice tone="info" title="There is no such view." />;
  // The parameters come from the address, so they must not become props with a meaning, such as `ref`.
  return View(parameters);
}

/** The page for a caller with a role. `problem` is that of the connection to the node. */
export function Console({ caller, problem }: { caller: Index; problem?: Problem }) {
  const members = useMembers();
  const recorders = useMemo(() => new Map(), []);
  const current = useStore(route);
  const main = useRef<HTMLElement>(null);

  // Keyboards and screen readers continue in the new view, as after loading a page.
  useLayoutEffect(() => {
    main.current?.focus({ preventScroll: true });
    scrollTo(0, 0);
    return closeDialog;
  }, [current.view]);

  return (
    <ClusterContext.Provider value={{ role: caller.role, members, recorders }}>
      <div class="console">
        <Sidebar caller={caller} view={current.view} isConnected={!problem} />
        <main ref={main} tabIndex={-1}>
          <Banners problem={problem} members={members.data ?? []} />
          <ErrorBoundary key={current.view}>
            <CurrentView route={current} />
          </ErrorBoundary>
        </main>
      </div>
      {useStore(dialog)}
    </ClusterContext.Provider>
  );
}
