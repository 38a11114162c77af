import { Store } from "./store";

interface Session {
  /** Exists only in memory, so that it ends with the page. */
  token?: string;
  /** The node has stopped accepting the previous token. */
  wasRejected?: boolean;
}

export const session = new Store<Session>({});

export function rejectToken(token: string): void {
  // The response may be to a request from before the last sign-in.
  if (session.get().token === token) session.set({ wasRejected: true });
}
