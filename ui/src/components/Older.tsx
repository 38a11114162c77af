import { count } from "../text/format";

interface Props {
  limit: number;
  /** The most that a node returns. */
  max: number;
  setLimit: (limit: number) => void;
}

/** Ends a live list that has only its newest `limit` entries, and doubles that number on request. */
export function Older({ limit, max, setLimit }: Props) {
  return (
    <p class="footnote">
      These are the newest {count(limit)}.{" "}
      {limit < max && (
        <button class="link" onClick={() => setLimit(Math.min(2 * limit, max))}>
          Load older ones
        </button>
      )}
    </p>
  );
}
