export type Tone = "good" | "info" | "warning" | "bad";

const PATTERNS: [Tone, RegExp][] = [
  ["good", /^(active|running|succeeded|healthy|finished|moved)$|joined|cleared|resolved/],
  ["bad", /dead|failed|failing|unplaced|suspended|quarantined|lost|duplicate|\.down/],
  [
    "warning",
    /suspect|cordoned|drain|leaving|stopping|paused|partial|cancel|stale|not ready|warning|raised|restart|^(stopped|unknown|undone|stayed|unattempted)$/,
  ],
];

/** A state or the type of an event. Words that the console does not know are grey. */
export function Badge({ text, tone }: { text: string; tone?: Tone }) {
  return (
    <span class={`badge ${tone ?? PATTERNS.find(([, pattern]) => pattern.test(text))?.[0] ?? ""}`}>
      {text}
    </span>
  );
}
