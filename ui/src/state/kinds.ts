import { gatherList } from "../api/gather";
import type { Kind } from "../api/types";
import { byText } from "../text/order";
import { usePoll, type Polled } from "./poll";

/** The kinds that any member has registered, by name. */
export function useKinds(): Polled<Kind[]> {
  return usePoll(
    async (get) => {
      const { items } = await gatherList<Kind>(
        get,
        "/v1/kinds",
        {},
        byText((kind) => kind.name),
      );
      return [...new Map(items.map((kind) => [kind.name, kind])).values()];
    },
    [],
    { intervalMs: 15_000 },
  );
}
