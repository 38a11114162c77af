import { useEffect, useMemo, useState } from "preact/hooks";
import { request } from "../api/client";
import { Problem } from "../api/problem";
import type { Streamed } from "../api/streamed";
import type { Query } from "../api/url";
import type { Polled } from "./poll";

const RECONNECT_MS = 2_000;

function useIsVisible(): boolean {
  const [isVisible, setVisible] = useState(!document.hidden);
  useEffect(() => {
    const update = () => setVisible(!document.hidden);
    document.addEventListener("visibilitychange", update);
    return () => document.removeEventListener("visibilitychange", update);
  }, []);
  return isVisible;
}

/**
 * Returns the `last` newest objects of a stream, newest first. Each connection begins with as many, so it needs no cursor.
 * A hidden tab closes its stream, because a browser has only six connections to a node.
 */
export function useFollow<T>(path: string, query: Query, last: number): Polled<T[]> {
  // A new object for a new stream, so that the objects of the old one are never shown.
  const latest = useMemo<{ result: Polled<T[]> }>(() => ({ result: {} }), [path, JSON.stringify(query)]);
  const [, update] = useState({});
  const isVisible = useIsVisible();

  useEffect(() => {
    if (!isVisible) return;
    const controller = new AbortController();
    const { signal } = controller;

    function show(result: Polled<T[]>) {
      if (signal.aborted) return;
      latest.result = result;
      update({});
    }

    async function read() {
      const stream = await request<Streamed>(path, { query: { ...query, last, follow: true }, signal });
      let data: T[] = [];
      show({ data: latest.result.data ?? data });
      for await (const batch of stream.batches<T>(signal)) {
        data = [...batch.toReversed(), ...data].slice(0, last);
        if (batch.length > 0) show({ data });
      }
    }

    async function follow() {
      while (!signal.aborted) {
        await read().catch((error) => show({ data: latest.result.data, problem: Problem.from(error) }));
        await new Promise((resolve) => setTimeout(resolve, RECONNECT_MS));
      }
    }

    void follow();
    return () => controller.abort();
  }, [latest, isVisible]);

  return latest.result;
}
