import { useEffect, useState } from "preact/hooks";
import { Problem } from "../api/problem";
import type { Streamed } from "../api/streamed";
import { Json } from "../components/Json";
import { Notice, ProblemNotice } from "../components/Notice";
import { count } from "../text/format";

const MAX_ELEMENTS = 20;

/** The newest elements of a streamed reply. Closing the dialog cancels the stream. */
export function StreamedReply({ stream }: { stream: Streamed }) {
  const [{ newest, total }, setElements] = useState({ newest: [] as unknown[], total: 0 });
  const [end, setEnd] = useState<{ problem?: Problem }>();

  useEffect(() => {
    const controller = new AbortController();
    async function read() {
      for await (const batch of stream.batches<{ message: unknown }>(controller.signal)) {
        setElements(({ newest, total }) => ({
          newest: [...newest, ...batch.map(({ message }) => message)].slice(-MAX_ELEMENTS),
          total: total + batch.length,
        }));
      }
    }
    read().then(
      () => setEnd({}),
      (error) => setEnd({ problem: Problem.from(error) }),
    );
    return () => controller.abort();
  }, [stream]);

  const elements = `${count(total)} ${total === 1 ? "element" : "elements"}`;
  return (
    <>
      <Notice
        tone={end && !end.problem ? "good" : "info"}
        title={end ? `The stream has ended after ${elements}` : `Streamed reply, ${elements} so far`}
      >
        {total > MAX_ELEMENTS && `These are the newest ${MAX_ELEMENTS}.`}
      </Notice>
      {end?.problem && <ProblemNotice problem={end.problem} />}
      <Json value={newest} />
    </>
  );
}
