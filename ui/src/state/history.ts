import { useMemo, useRef } from "preact/hooks";

const MAX_SAMPLES = 100;

/** A missing value is a gap. */
export type Samples = (number | undefined)[];

/** The recent values of each row. Every new array of rows adds one sample; rows that it lacks are forgotten. */
export function useHistory<T>(
  rows: T[] | undefined,
  followsGap: boolean | undefined,
  key: (row: T) => string,
  value: (row: T) => number | undefined,
): (row: T) => Samples {
  const samples = useRef(new Map<string, Samples>());
  const of = (row: T) => samples.current.get(key(row)) ?? [];
  const before = (row: T) => (followsGap && of(row).length > 0 ? [...of(row), undefined] : of(row));
  samples.current = useMemo(
    () => new Map(rows?.map((row) => [key(row), [...before(row), value(row)].slice(-MAX_SAMPLES)])),
    [rows],
  );
  return of;
}
