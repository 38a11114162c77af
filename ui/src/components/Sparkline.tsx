import type { Samples } from "../state/history";
import { shapesOf } from "./shapes";

const WIDTH = 100;
const HEIGHT = 20;

/** A small chart whose axis begins at zero. */
export function Sparkline({ values }: { values: Samples }) {
  const samples = values.length === 1 ? [...values, ...values] : values;
  const top = Math.max(...samples.map((value) => value ?? 0)) || 1;
  const xs = samples.map((_, i) => (WIDTH * i) / (samples.length - 1));
  const { line, area } = shapesOf(xs, samples, (value) => HEIGHT * (1 - value / top));
  return (
    <svg class="sparkline" viewBox={`0 0 ${WIDTH} ${HEIGHT}`} preserveAspectRatio="none" aria-hidden="true">
      <path class="area" d={area} />
      <path class="line" d={line} />
    </svg>
  );
}
