export const UNKNOWN = "–";

const numbers = new Intl.NumberFormat("en", { maximumFractionDigits: 1 });

export function count(value?: number): string {
  return value === undefined ? UNKNOWN : numbers.format(value);
}

const threeDigits = new Intl.NumberFormat("en", { maximumSignificantDigits: 3, notation: "compact" });

/** For measurements: "0.33", "41.5", "1.25K". */
export function brief(value?: number): string {
  return value === undefined ? UNKNOWN : threeDigits.format(Math.round(100 * value) / 100);
}

export function latency(seconds: number): string {
  if (seconds >= 0.9995) return `${brief(seconds)} s`;
  return seconds >= 0.9995e-3 ? `${brief(seconds * 1e3)} ms` : `${brief(seconds * 1e6)} µs`;
}

export function bytes(value: number): string {
  return value >= 2 ** 30 ? `${count(value / 2 ** 30)} GiB` : `${count(value / 2 ** 20)} MiB`;
}

export function plural(value: number, noun: string, nouns = `${noun}s`): string {
  return `${count(value)} ${value === 1 ? noun : nouns}`;
}

/** Two units at most: "250 ms", "42 s", "3 min 20 s", "2 d 5 h". */
export function duration(seconds?: number): string {
  if (seconds === undefined) return UNKNOWN;
  if (seconds < 1) return `${count(seconds * 1000)} ms`;
  const whole = Math.floor(seconds);
  const parts = [
    [Math.floor(whole / 86_400), "d"],
    [Math.floor(whole / 3_600) % 24, "h"],
    [Math.floor(whole / 60) % 60, "min"],
    [whole % 60, "s"],
  ];
  const first = parts.findIndex(([amount]) => amount);
  return parts
    .slice(first, first + 2)
    .filter(([amount]) => amount)
    .flat()
    .join(" ");
}

/** The local time, with the date unless it is today. */
export function clock(time: string | number): string {
  const date = new Date(time);
  const day = date.toLocaleDateString("en", { month: "short", day: "numeric" });
  const hours = date.toLocaleTimeString("en", { hourCycle: "h23" });
  return date.toDateString() === new Date().toDateString() ? hours : `${day}, ${hours}`;
}

const capitalized = (text: string) => text.charAt(0).toUpperCase() + text.slice(1);

/** The details of the API are fragments. A first word that may be a name keeps its case. */
export function sentence(fragment: string): string {
  const text = /^(the|an?|this|no|only|credentials) /.test(fragment) ? capitalized(fragment) : fragment;
  return /[.!?]$/.test(text) ? text : `${text}.`;
}

/** Hints and remedies begin with a verb, or are a command. */
export function advice(fragment: string): string {
  return fragment.startsWith("goakt") ? fragment : sentence(capitalized(fragment));
}
