import { useEffect, useMemo, useRef, useState } from "preact/hooks";
import { reader, type Get } from "../api/client";
import { Problem } from "../api/problem";
import { pauseAfterScan, pauseAfterStoreScan } from "./pace";

const TICK_MS = 250;

export interface Polled<T> {
  /** The last result. It stays while later requests fail. */
  data?: T;
  problem?: Problem;
  /** The time of the result, if the next one will take longer than usual because it is expensive. */
  slowSince?: number;
  /** Results are missing before this one: it is the first, or polling has failed or was suspended. */
  followsGap?: boolean;
}

export interface PollOptions {
  intervalMs?: number;
  /** The cost of the requests grows with the number of actors. */
  isScan?: boolean;
  /** The cost of the requests grows with the number of rows in the database. */
  isStoreScan?: boolean;
  isPaused?: boolean;
}

let refreshes = 0;

/** Makes all polls of the page read again now. */
export function refreshAll(): void {
  refreshes++;
}

/** Refreshes the page when `value` changes from one known value to another. */
export function useRefreshOnChange(value?: string): void {
  const previous = useRef(value);
  useEffect(() => {
    if (previous.current && value) refreshAll();
    previous.current = value;
  }, [value]);
}

/** Calls `load` repeatedly while the tab is visible, never twice at a time. Starts afresh if `inputs` change. */
export function usePoll<T>(
  load: (get: Get, followsGap: boolean) => Promise<T>,
  inputs: unknown[],
  options: PollOptions = {},
): Polled<T> {
  const { intervalMs = 2_000, isScan = false, isStoreScan = false } = options;
  const isPaused = useRef(false);
  isPaused.current = options.isPaused ?? false;
  // A new object for new inputs, so that the results for the old ones are never shown.
  const latest = useMemo<{ result: Polled<T> }>(() => ({ result: {} }), inputs);
  const [, update] = useState({});

  useEffect(() => {
    const controller = new AbortController();
    let timer: number;

    async function poll(followsGap: boolean) {
      const refreshesBefore = refreshes;
      const start = performance.now();
      const result: Polled<T> = await load(reader(controller.signal), followsGap).then(
        (data) => ({ data, followsGap }),
        (error) => ({ data: latest.result.data, problem: Problem.from(error) }),
      );
      if (controller.signal.aborted) return;

      const end = performance.now();
      // Unlike performance.now(), this clock also advances while the computer sleeps.
      const endedAt = Date.now();
      const pauseMs = () =>
        Math.max(
          intervalMs,
          isScan ? pauseAfterScan(end - start) : 0,
          isStoreScan ? pauseAfterStoreScan(end - start) : 0,
        );
      latest.result = { ...result, slowSince: pauseMs() > 2 * intervalMs ? Date.now() : undefined };
      update({});

      timer = setInterval(() => {
        const isDue = refreshes !== refreshesBefore || performance.now() - end >= pauseMs();
        if (!isDue || document.hidden || isPaused.current) return;
        clearInterval(timer);
        const hasMissedPoll = Date.now() - endedAt > pauseMs() + intervalMs;
        void poll(hasMissedPoll || result.problem !== undefined);
      }, TICK_MS);
    }

    void poll(true);
    return () => {
      controller.abort();
      clearInterval(timer);
    };
  }, [latest]);

  return latest.result;
}
