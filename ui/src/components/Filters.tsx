import { useEffect, useState } from "preact/hooks";
import { route, setParameters } from "../state/route";
import { useStore } from "../state/store";

// Filters are parameters of the route, so that a filtered view can be bookmarked.

const TYPING_PAUSE_MS = 300;

export function TextFilter({ name, label }: { name: string; label: string }) {
  const applied = useStore(route).parameters[name] ?? "";
  const [typed, setTyped] = useState<string>();
  useEffect(() => {
    if (typed === undefined) return;
    const timer = setTimeout(() => {
      setParameters({ [name]: typed });
      setTyped((latest) => (latest === typed ? undefined : latest));
    }, TYPING_PAUSE_MS);
    return () => clearTimeout(timer);
  }, [typed]);
  return (
    <input
      type="search"
      aria-label={label}
      placeholder={label}
      spellcheck={false}
      value={typed ?? applied}
      onInput={(event) => setTyped(event.currentTarget.value)}
    />
  );
}

interface ChoiceProps {
  name: string;
  label: string;
  /** Values, with a text if it differs. The first is the default. */
  choices: (string | [value: string, text: string])[];
}

export function ChoiceFilter({ name, label, choices }: ChoiceProps) {
  const pairs = choices.map((choice) => (typeof choice === "string" ? [choice, choice] : choice));
  const applied = useStore(route).parameters[name] ?? pairs[0]?.[0];
  // A filter from a link applies even if it is none of the choices, so it must be visible.
  if (applied && !pairs.some(([value]) => value === applied)) pairs.push([applied, applied]);
  return (
    <select
      aria-label={label}
      value={applied}
      onChange={(event) => setParameters({ [name]: event.currentTarget.value })}
    >
      {pairs.map(([value, text]) => (
        <option key={value} value={value}>
          {text}
        </option>
      ))}
    </select>
  );
}
