import { newKey, request } from "../api/client";
import { Problem } from "../api/problem";
import { optionsOf, type Change } from "./change";

// The idempotency keys of the changes that may or may not have been made. They outlive the dialog, because a user who
// opens it again and enters the same is retrying too.
const keysInDoubt = new Map<string, string>();

const textOf = (change: Change) => JSON.stringify(change);

export const isInDoubt = (change: Change) => keysInDoubt.has(textOf(change));

/** The problem leaves it open whether this attempt has made the change. */
const isUncertain = ({ status, isTemporary }: Problem) =>
  status === 0 || status >= 500 || (status === 409 && isTemporary);

/** The node has not looked at the key, so the problem says nothing about earlier attempts. */
const isTurnedAway = ({ status }: Problem) => [401, 403, 429].includes(status);

/** Makes a change. A retry has the key of the earlier attempts until the outcome is known. Fails with a Problem. */
export async function attempt(change: Change): Promise<object> {
  const text = textOf(change);
  const isRetry = keysInDoubt.has(text);
  const key = keysInDoubt.get(text) ?? newKey();
  keysInDoubt.set(text, key);
  try {
    const response = await request<object>(change.path, { ...optionsOf(change), key });
    keysInDoubt.delete(text);
    return response;
  } catch (error) {
    const problem = Problem.from(error);
    if (!isUncertain(problem) && !(isRetry && isTurnedAway(problem))) keysInDoubt.delete(text);
    throw problem;
  }
}
