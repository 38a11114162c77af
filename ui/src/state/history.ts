import { useMemo, useRef } from "preact/hooks";

const MAX_SAMPLES = 100;

/** The recent values of each row. Every new array of rows adds one sample; rows that it lacks are forgotten. */
export function useHistory<T>(
  rows: T[] | undefined,
  key: (row: T) => string,
  value: (row: T) => number,
): (row: T) => number[] {
  const samples = useRef(new Map<string, number[]>());
  const of = (row: T) => samples.current.get(key(row)) ?? [];
  samples.current = useMemo(
    () => new Map(rows?.map((row) => [key(row), [...of(row), value(row)].slice(-MAX_SAMPLES)])),
    [rows],
  );
  return of;
}
