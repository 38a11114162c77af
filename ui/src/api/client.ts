import { rejectToken, session } from "../state/session";
import { parseJson } from "../text/json";
import { Problem } from "./problem";
import { Streamed } from "./streamed";
import { withQuery, type Query } from "./url";

// A little more than the minute for which a node waits for another member.
const TIMEOUT_MS = 70_000;
const RATE_LIMIT_PAUSE_MS = 1_000;

interface Options {
  query?: Query;
  method?: "GET" | "POST" | "PUT" | "PATCH" | "DELETE";
  body?: object;
  /** Of a change. By default, it is a new one. */
  key?: string;
  /** Omits the key, which only durable grains accept with a message. */
  refusesKey?: boolean;
  /** The change is refused unless its subject has this version. */
  version?: number;
  signal?: AbortSignal;
  timeoutMs?: number;
  token?: string;
}

export const newKey = () => crypto.getRandomValues(new Uint32Array(4)).join("-");

/** Sends one request to the node that has served the page. Fails with a Problem. */
export async function request<T>(path: string, options: Options = {}): Promise<T> {
  const {
    method = "GET",
    query,
    body,
    key,
    signal,
    timeoutMs = TIMEOUT_MS,
    token = session.get().token,
  } = options;
  if (/\/\.\.?(\/|$)/.test(path)) {
    throw new Problem({
      status: 400,
      code: "invalid-argument",
      detail: 'Browsers cannot request the names "." and "..".',
      hint: "Use goaktctl.",
    });
  }

  const isChange = method !== "GET" && !query?.dryRun;
  const headers = new Headers();
  if (token) headers.set("Authorization", `Bearer ${token}`);
  if (body) headers.set("Content-Type", "application/json");
  if (options.version !== undefined) headers.set("If-Match", `"${options.version}"`);
  if (method !== "GET" && !options.refusesKey) {
    // Browsers repeat a request by themselves if a connection that they have reused is closed.
    headers.set("Idempotency-Key", key ?? newKey());
  }

  // The timeout does not apply to the body of a stream.
  const timeout = new AbortController();
  const timer = setTimeout(() => timeout.abort(), timeoutMs);
  let response: Response, text: string;
  try {
    response = await fetch(withQuery(path, query), {
      method,
      headers,
      body: body && JSON.stringify(body),
      cache: "no-store",
      redirect: "manual",
      signal: AbortSignal.any([timeout.signal, ...(signal ? [signal] : [])]),
    });
    if (response.headers.get("Content-Type") === "application/x-ndjson")
      return new Streamed(response.body!) as T;
    text = await response.text();
  } catch {
    throw Problem.noResponse(isChange);
  } finally {
    clearTimeout(timer);
  }

  // A health check that fails responds with its usual document.
  const isHealth = path === "/readyz" && response.headers.get("Content-Type") === "application/json";
  if (response.ok || isHealth) return parseJson(text || "{}");
  if (response.status === 401 && token) rejectToken(token);
  if (response.headers.get("Content-Type") === "application/problem+json")
    throw new Problem(JSON.parse(text), response.headers.has("Retry-After"));
  // The node sends only problem documents, so any other refusal is that of a proxy.
  if (response.type === "opaqueredirect" || response.status === 401 || response.status === 403)
    throw Problem.proxyLogin();
  if (response.status === 502 || response.status === 504) throw Problem.noResponse(isChange);
  throw new Problem({
    status: response.status,
    code: "internal",
    detail: `The response has the status ${response.status}.`,
  });
}

export type Get = <T>(path: string, query?: Query) => Promise<T>;

/** Returns a function for reads that end with `signal`, and that wait if they exceed the caller's rate limit. */
export function reader(signal: AbortSignal): Get {
  return async <T>(path: string, query?: Query) => {
    for (;;) {
      try {
        return await request<T>(path, { query, signal });
      } catch (error) {
        if (Problem.from(error).status !== 429) throw error;
        await new Promise((resolve) => setTimeout(resolve, RATE_LIMIT_PAUSE_MS));
      }
    }
  };
}
