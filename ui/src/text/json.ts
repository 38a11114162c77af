// JSON with exact integers: those beyond 2^53 are bigints. The oldest supported browsers do not give a reviver the
// source of a number, so such an integer passes through their JSON functions as a string with a random mark.

const MARK = crypto.getRandomValues(new Uint32Array(4)).join("-") + ":";
const MARKED = new RegExp(`"${MARK}(-?\\d+)"`, "g");
const STRING_OR_NUMBER = /"[^"\\]*(?:\\.[^"\\]*)*"|-?\d[\d.eE+-]*/g;

const isLargeInteger = (token: string) => /^-?\d+$/.test(token) && !Number.isSafeInteger(Number(token));

export function parseJson<T>(text: string): T {
  if (!/\d{16}/.test(text)) return JSON.parse(text);
  return JSON.parse(
    text.replace(STRING_OR_NUMBER, (token) => (isLargeInteger(token) ? `"${MARK}${token}"` : token)),
    (_, value) =>
      typeof value === "string" && value.startsWith(MARK) ? BigInt(value.slice(MARK.length)) : value,
  );
}

export function jsonText(value: unknown, indent?: number): string {
  const text = JSON.stringify(value, (_, one) => (typeof one === "bigint" ? MARK + one : one), indent);
  return text?.replace(MARKED, "$1") ?? "";
}
