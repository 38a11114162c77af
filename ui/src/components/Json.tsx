import { useState } from "preact/hooks";
import { jsonText } from "../text/json";

const MAX_CHARACTERS = 20_000;

export function Json({ value }: { value: unknown }) {
  const [showsAll, setShowsAll] = useState(false);
  const text = jsonText(value, 2);
  const isCut = !showsAll && text.length > MAX_CHARACTERS;
  return (
    <pre class="json" tabIndex={0}>
      {isCut ? `${text.slice(0, MAX_CHARACTERS)}…\n` : text}
      {isCut && (
        <button type="button" class="link" onClick={() => setShowsAll(true)}>
          Show all
        </button>
      )}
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
