const collator = new Intl.Collator("en", { numeric: true });

/** Orders texts so that "order-9" precedes "order-10". */
export const byText =
  <T>(key: (item: T) => string) =>
  (a: T, b: T) =>
    collator.compare(key(a), key(b));

export const newestFirst =
  <T>(time: (item: T) => string) =>
  (a: T, b: T) =>
    Date.parse(time(b)) - Date.parse(time(a));

export const largestFirst =
  <T>(value: (item: T) => number) =>
  (a: T, b: T) =>
    value(b) - value(a);
