/** The words after "goaktctl". Missing words are skipped, so that flags can be conditional. */
export type Words = (string | undefined)[];

export function flag(name: string, value?: string): Words {
  return value ? [`--${name}`, value] : [];
}

/** Quotes for POSIX shells, so that no name in a copied command can run another command. */
function quoted(word: string): string {
  return /^[\w@%+=:,./-]+$/.test(word) ? word : `'${word.replaceAll("'", `'\\''`)}'`;
}

export function commandLine(words: Words): string {
  return ["goaktctl", ...words].flatMap((word) => (word ? [quoted(word)] : [])).join(" ");
}
