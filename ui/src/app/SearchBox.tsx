import { useState } from "preact/hooks";
import { href } from "../state/route";

/** Turns "grain%/cart/a%20b" into "grain/cart/a b". */
function decoded(word: string): string {
  try {
    return word.startsWith("grain%/") ? decodeURIComponent(word.replace("%", "")) : word;
  } catch {
    return word;
  }
}

export function SearchBox() {
  const [text, setText] = useState("");

  function submit(event: Event) {
    event.preventDefault();
    // goaktctl -o name prints the type in front.
    const name = decoded(text.trim()).replace(/^grain\/(?=.+\/)|^actor\//, "");
    if (name) location.assign(href("search", { text: name }));
  }

  return (
    <form role="search" onSubmit={submit}>
      <input
        type="search"
        aria-label="Search for grains and actors"
        placeholder="Find a grain or actor"
        spellcheck={false}
        autocapitalize="off"
        value={text}
        onInput={(event) => setText(event.currentTarget.value)}
      />
    </form>
  );
}
