const WIDTH = 100;
const HEIGHT = 20;

/** A small chart whose axis begins at zero. */
export function Sparkline({ values }: { values: number[] }) {
  const samples = values.length === 1 ? [...values, ...values] : values;
  const top = Math.max(...samples) || 1;
  const line = samples
    .map((value, i) => `${(WIDTH * i) / (samples.length - 1)},${HEIGHT * (1 - value / top)}`)
    .join(" ");
  return (
    <svg class="sparkline" viewBox={`0 0 ${WIDTH} ${HEIGHT}`} preserveAspectRatio="none" aria-hidden="true">
      <polygon points={`0,${HEIGHT} ${line} ${WIDTH},${HEIGHT}`} />
      <polyline points={line} />
    </svg>
  );
}
