import { withQuery, type Query } from "../api/url";
import { Store } from "./store";

export type Parameters = Record<string, string | undefined>;

/** The fragment of the address, "#/VIEW?PARAMETERS". Browsers do not send it, so the node serves one page. */
export interface Route {
  view: string;
  parameters: Parameters;
}

function currentRoute(): Route {
  const [, view, query] = /^#\/([^?]*)\??(.*)/.exec(location.hash) ?? [];
  return { view: view || "overview", parameters: Object.fromEntries(new URLSearchParams(query)) };
}

export const route = new Store(currentRoute());
addEventListener("hashchange", () => route.set(currentRoute()));

export function href(view: string, parameters?: Query): string {
  return withQuery(`#/${view}`, parameters);
}

/** Changes parameters of the current view without an entry in the history. */
export function setParameters(changed: Parameters): void {
  const { view, parameters } = route.get();
  history.replaceState(null, "", href(view, { ...parameters, ...changed }));
  route.set(currentRoute());
}
