/** The words after "goaktctl". Missing words are skipped, so that flags can be conditional. */
export type Words = (string | undefined)[];

export function flag(name: string, value?: string): Words {
  return value ? [`--${name}`, value] : [];
}

export function switchFlag(name: string, isSet?: boolean): Words {
  return isSet ? [`--${name}`] : [];
}

/**
 * Names may come from a link that a stranger has sent. So a copied command must neither run another command, nor
 * have a hidden character or an option such as --endpoint=URL, which would send the user's token elsewhere.
 */
function quoted(word: string): string {
  const isInjectedOption = word.startsWith("-") && !/^(--[a-z-]+|-[a-z]|-[\d.]+|--sort=-?[\w.]+)$/.test(word);
  const safe = (isInjectedOption ? ` ${word}` : word).replace(/\p{Cc}/gu, " ");
  return /^[\w@%+=:,./-]+$/.test(safe) ? safe : `'${safe.replaceAll("'", `'\\''`)}'`;
}

export function commandLine(words: Words): string {
  return ["goaktctl", ...words].flatMap((word) => (word ? [quoted(word)] : [])).join(" ");
}
