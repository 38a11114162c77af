import { parseJson } from "../text/json";
import { Problem } from "./problem";
import type { ProblemDocument } from "./types";

/** Only the last line has `reason` and `problem`. */
interface Line {
  type: string;
  reason: string;
  problem?: ProblemDocument;
}

/** A response that is sent while it is produced, as lines of JSON. */
export class Streamed {
  constructor(private readonly body: ReadableStream<BufferSource>) {}

  /** Closes a stream that is not read. */
  cancel(): void {
    void this.body.cancel();
  }

  /** Yields the objects that arrive together, without heartbeats. Fails with a Problem, also if the last object has one. */
  async *batches<T>(signal: AbortSignal): AsyncGenerator<T[]> {
    const reader = this.body.pipeThrough(new TextDecoderStream(), { signal }).getReader();
    for (let rest = ""; ;) {
      const { value } = await reader.read().catch(() => ({ value: undefined }));
      if (value === undefined) throw Problem.noResponse(false);
      const lines = (rest + value).split("\n");
      rest = lines.pop()!;
      const objects = lines.map((line) => parseJson<T & Line>(line));
      yield objects.filter(({ type }) => type !== "heartbeat" && type !== "end");
      const end = objects.find(({ type }) => type === "end");
      if (end?.problem) throw new Problem(end.problem);
      if (end?.reason === "completed") return;
      if (end)
        throw new Problem({ status: 503, code: end.reason, detail: `The stream has ended: ${end.reason}.` });
    }
  }
}
