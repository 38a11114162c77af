import { useEffect, useState } from "preact/hooks";
import { request } from "../api/client";
import { Problem } from "../api/problem";
import type { Plan } from "../api/types";
import { jsonText } from "../text/json";
import { optionsOf, type Change } from "./change";

const TYPING_PAUSE_MS = 300;

interface Result {
  plan?: Plan;
  problem?: Problem;
  /** It has replaced a plan that the user had confirmed. */
  hasChanged?: boolean;
}

export interface DryRun extends Result {
  repeat: () => void;
  /** Plans again, and returns whether the plan that is shown still holds. If not, the new result replaces it. */
  holds: () => Promise<boolean>;
}

function dryRun(change: Change, signal?: AbortSignal): Promise<Result> {
  return request<Plan>(change.path, {
    ...optionsOf(change),
    query: { ...change.query, dryRun: true },
    signal,
  }).then(
    (plan) => ({ plan }),
    (error) => ({ problem: Problem.from(error) }),
  );
}

/** What the user must have seen: all except the actors that move without a loss, and the numbers of grains. */
function risksOf({ changes = [], detail = {} }: Plan): string[] {
  const { losses = [], moves = [], schedules = [] } = detail;
  return [
    ...changes.map((rule) => jsonText(rule)),
    ...losses.flatMap(({ what, items }) => [what, ...items.map(({ name }) => `${what} ${name}`)]),
    ...moves.map(({ name, to }) => (to ? `to ${to}` : `stays ${name}`)),
    ...schedules.flatMap(({ ref, to }) => (to ? [] : `ends ${ref}`)),
  ];
}

/** In a busy cluster no two plans are equal. So after one question, only a new risk causes another. */
function covers({ plan: shown, hasChanged }: Result, current: Plan): boolean {
  if (!shown) return false;
  // The rebalance that a change of rules forecasts is not part of that change.
  if (!hasChanged)
    return jsonText({ ...shown, plan: undefined }) === jsonText({ ...current, plan: undefined });
  const accepted = new Set(risksOf(shown));
  return risksOf(current).every((risk) => accepted.has(risk));
}

/** Asks the node what a change would do. A result is returned only for exactly this change. */
export function useDryRun(change?: Change): DryRun {
  const [attempt, setAttempt] = useState(0);
  const [latest, setLatest] = useState<Result & { key: string }>();
  const key = JSON.stringify([change, attempt]);
  const result = latest?.key === key ? latest : {};

  useEffect(() => {
    if (!change) return;
    const controller = new AbortController();
    const { signal } = controller;
    const timer = setTimeout(async () => {
      const outcome = await dryRun(change, signal);
      if (!signal.aborted) setLatest({ key, ...outcome });
    }, TYPING_PAUSE_MS);
    return () => {
      clearTimeout(timer);
      controller.abort();
    };
  }, [key]);

  async function holds() {
    if (!change) return false;
    const current = await dryRun(change);
    if (current.plan && covers(result, current.plan)) return true;
    // The change itself may have been replaced meanwhile, and have a newer result.
    setLatest((now) => (now?.key === key ? { key, ...current, hasChanged: true } : now));
    return false;
  }

  return { ...result, holds, repeat: () => setAttempt(attempt + 1) };
}
