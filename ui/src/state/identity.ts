import { request } from "../api/client";
import type { Index, Role } from "../api/types";
import { usePoll, useRefreshOnChange, type Polled } from "./poll";
import { rejectToken } from "./session";

const ROLES: Role[] = ["none", "viewer", "operator", "admin"];
const TIMEOUT_MS = 10_000;

/** Only decides which buttons are enabled. The node checks every request. */
export function hasRole(role: Role, required: Role): boolean {
  return ROLES.indexOf(role) >= ROLES.indexOf(required);
}

/** Asks the node who the caller is. This is also the heartbeat that notices when the node fails and returns. */
export function useIdentity(token?: string): Polled<Index> {
  const identity = usePoll(async () => {
    const index = await request<Index>("/v1", { timeoutMs: TIMEOUT_MS });
    if (token && index.role === "none") rejectToken(token);
    return index;
  }, [token]);

  const isLost = identity.problem !== undefined && identity.problem.status !== 429;
  useRefreshOnChange(identity.data && (isLost ? "lost" : "connected"));
  return identity;
}
