export type Query = Record<string, string | number | boolean | undefined>;

/** A template tag that encodes each value as one segment of a path. */
export function path(literals: TemplateStringsArray, ...segments: string[]): string {
  return String.raw(literals, ...segments.map(encodeURIComponent));
}

/** Appends the parameters that have a value. */
export function withQuery(base: string, query: Query = {}): string {
  const parameters = new URLSearchParams();
  for (const [name, value] of Object.entries(query)) {
    if (value !== undefined && value !== "") parameters.set(name, String(value));
  }
  return parameters.size > 0 ? `${base}?${parameters}` : base;
}
