import type { ComponentChildren } from "preact";
import { useState } from "preact/hooks";
import type { Point } from "../api/trend";
import { clock, UNKNOWN } from "../text/format";
import { shapesOf } from "./shapes";

const WIDTH = 300;
const HEIGHT = 50;

export interface Line {
  label: string;
  /** Returns nothing for a gap. */
  value: (point: Point) => number | undefined;
}

interface Props {
  title: string;
  points: Point[];
  format: (value: number) => string;
  /** The first is the large figure. */
  lines: [Line] | [Line, Line];
  /** Replaces the second figure. */
  note?: ComponentChildren;
  isBad?: boolean;
  /** Charts that are compared have the same axes: all points, and this maximum. */
  sharedTop?: number;
}

/** A figure with its course over time. The axis begins at zero. Several of them belong in a `<div class="charts">`. */
export function Chart({ title, points: all, format, lines, note, isBad, sharedTop }: Props) {
  const [pointedAt, setPointedAt] = useState<number>();
  const first = all.findIndex((point) => lines.some(({ value }) => value(point) !== undefined));
  const points = first < 0 ? [] : all.slice(sharedTop === undefined ? first : 0);
  const [begin = 0, end = 0] = [points[0]?.time, points.at(-1)?.time];
  const series = lines.map(({ value }) => points.map(value));
  const top = Math.max(0, ...series.flat().map((value) => value ?? 0));
  const x = (time: number) => (end > begin ? (WIDTH * (time - begin)) / (end - begin) : WIDTH);
  const y = (value: number) => HEIGHT * (1 - value / ((sharedTop ?? top) || 1));

  const distance = (point: Point) => Math.abs(x(point.time) - (pointedAt ?? WIDTH));
  const shown = points.toSorted((a, b) => distance(a) - distance(b))[0];
  const figure = ({ value }: Line) => {
    const number = shown && value(shown);
    return number === undefined ? UNKNOWN : format(number);
  };
  const [main, second] = series.map((values) =>
    shapesOf(
      points.map(({ time }) => x(time)),
      values,
      y,
    ),
  );
  const isPointed = shown && pointedAt !== undefined;

  return (
    <figure class={isBad && series[0]?.some(Boolean) ? "chart bad" : "chart"} aria-label={title}>
      <figcaption>{title}</figcaption>
      <div class="figures">
        <span>
          <strong>{figure(lines[0])}</strong> {lines[0].label}
        </span>
        {note ? (
          <span>{note}</span>
        ) : (
          lines[1] && (
            <span class="second">
              {figure(lines[1])} {lines[1].label}
            </span>
          )
        )}
      </div>
      <svg
        viewBox={`0 0 ${WIDTH} ${HEIGHT}`}
        preserveAspectRatio="none"
        aria-hidden="true"
        onPointerMove={({ clientX, currentTarget }) => {
          const { left, width } = currentTarget.getBoundingClientRect();
          setPointedAt((WIDTH * (clientX - left)) / width);
        }}
        onPointerLeave={() => setPointedAt(undefined)}
      >
        <path class="area" d={main?.area} />
        {second && <path class="second" d={second.line} />}
        <path d={main?.line} />
        <path class="dots" d={main?.dots} />
        {isPointed && <path class="cursor" d={`M${x(shown.time)},0V${HEIGHT}`} />}
      </svg>
      <small>
        <span>{isPointed ? `at ${clock(shown.time)}` : shown ? `since ${clock(begin)}` : "no data yet"}</span>
        <span>{shown && `max ${format(top)}`}</span>
      </small>
    </figure>
  );
}
