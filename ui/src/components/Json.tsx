const MAX_CHARACTERS = 20_000;

export function Json({ value }: { value: unknown }) {
  const text = JSON.stringify(value, null, 2) ?? "";
  return (
    <pre class="json" tabIndex={0}>
      {text.length > MAX_CHARACTERS ? `${text.slice(0, MAX_CHARACTERS)}\n…` : text}
    </pre>
  );
}

/** The type of a message. It opens to show the contents, if the caller may read them. */
export function Message({ type, contents }: { type?: string; contents?: unknown }) {
  if (contents === undefined) return <code>{type}</code>;
  return (
    <details>
      <summary>
        <code>{type}</code>
      </summary>
      <Json value={contents} />
    </details>
  );
}
