import { useState } from "preact/hooks";
import { commandLine, type Words } from "../text/shell";
import { Icon } from "./Icon";

/** The goaktctl command that does the same as a view or an action. */
export function Command({ words }: { words: Words }) {
  const line = commandLine(words);
  const [copied, setCopied] = useState<string>();
  const copy = () => navigator.clipboard.writeText(line).then(() => setCopied(line));
  return (
    <div class="command">
      <code>{line}</code>
      {isSecureContext && (
        <button
          type="button"
          aria-label="Copy the command"
          title="Copy"
          onClick={copy}
          onBlur={() => setCopied(undefined)}
        >
          <Icon name={copied === line ? "good" : "copy"} />
        </button>
      )}
    </div>
  );
}
