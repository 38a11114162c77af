import type { ProblemDocument } from "./types";

/** A failed request. The status is 0 if the node has not responded. */
export class Problem extends Error {
  readonly status: number;
  readonly code: string;
  readonly hint?: string;

  constructor(
    { status, code, detail, hint }: ProblemDocument,
    /** The node has asked for the same request again. */
    readonly isTemporary = false,
  ) {
    super(detail);
    this.status = status;
    this.code = code;
    this.hint = hint;
  }

  static from(error: unknown): Problem {
    if (error instanceof Problem) return error;
    return new Problem({
      status: 500,
      code: "internal",
      detail: error instanceof Error ? error.message : String(error),
    });
  }

  static proxyLogin(): Problem {
    const hint = "reload the page to sign in again";
    return new Problem({
      status: 401,
      code: "proxy-login",
      detail: "Your session at the proxy has ended.",
      hint,
    });
  }

  static noResponse(isChange: boolean): Problem {
    const hint = isChange ? "The change may or may not have been made." : undefined;
    return new Problem({ status: 0, code: "no-response", detail: "The node does not respond.", hint });
  }
}

/** For `catch`: turns problems with these statuses into `undefined`. */
export function absentIf(...statuses: number[]) {
  return (error: unknown): undefined => {
    if (!(error instanceof Problem && statuses.includes(error.status))) throw error;
  };
}
