import type { Index, Version } from "../api/types";
import { dialog } from "../components/Dialog";
import { usePoll } from "../state/poll";
import { href } from "../state/route";
import { session } from "../state/session";
import { Navigation } from "./Navigation";
import { SearchBox } from "./SearchBox";
import { isFromProvider, SignInDialog } from "./SignIn";

export function Sidebar({
  caller,
  view,
  isConnected,
}: {
  caller: Index;
  view: string;
  isConnected: boolean;
}) {
  const node = usePoll((get) => get<Version>("/v1/version"), [], { intervalMs: 60_000 }).data;
  return (
    <aside class="sidebar">
      <a class="brand" href={href("overview")}>
        <img src="/ui/icon.svg" alt="" /> goakt <small>{node?.system}</small>
      </a>
      <SearchBox />
      <Navigation view={view} />
      <div class="connection">
        <span class={isConnected ? "status live" : "status"}>{isConnected ? "Live" : "Disconnected"}</span>
        <small>{node && `${node.node} · ${node.version}`}</small>
      </div>
      <div class="caller">
        <div>
          {caller.role}
          <small>{caller.caller}</small>
        </div>
        {session.get().token ? (
          <button onClick={() => session.set({})}>Sign out</button>
        ) : (
          !isFromProvider(caller) && <button onClick={() => dialog.set(<SignInDialog />)}>Sign in</button>
        )}
      </div>
    </aside>
  );
}
