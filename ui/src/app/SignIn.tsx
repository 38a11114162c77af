import { useState } from "preact/hooks";
import { request } from "../api/client";
import { Problem } from "../api/problem";
import type { Index } from "../api/types";
import { closeDialog, Dialog } from "../components/Dialog";
import { Field } from "../components/Field";
import { Notice } from "../components/Notice";
import { session } from "../state/session";
import { sentence } from "../text/format";

async function isAccepted(token: string): Promise<boolean> {
  const fitsInHeader = /^[!-~]+$/.test(token);
  return fitsInHeader && (await request<Index>("/v1", { token })).role !== "none";
}

export function RejectedToken() {
  if (!session.get().wasRejected) return null;
  return (
    <Notice tone="warning" title="The node no longer accepts your token.">
      Sign in with another one.
    </Notice>
  );
}

export function SignInForm({ onCancel }: { onCancel?: () => void }) {
  const [text, setText] = useState("");
  const [error, setError] = useState<string>();

  async function submit(event: Event) {
    event.preventDefault();
    const token = text.trim();
    try {
      if (await isAccepted(token)) session.set({ token });
      else setError("The node does not accept this token.");
    } catch (error) {
      setError(sentence(Problem.from(error).message));
    }
  }

  return (
    <form onSubmit={submit}>
      {error ? <Notice tone="bad" title={error} /> : <RejectedToken />}
      <Field label="Token">
        <input
          type="password"
          autocomplete="off"
          required
          autofocus
          value={text}
          onInput={(event) => setText(event.currentTarget.value)}
        />
      </Field>
      <p class="muted">
        <code>goaktd token new</code> creates a token. The page forgets it when you reload or close it.
      </p>
      <div class="buttons">
        {onCancel && (
          <button type="button" onClick={onCancel}>
            Cancel
          </button>
        )}
        <button class="primary">Sign in</button>
      </div>
    </form>
  );
}

export function SignInDialog() {
  return (
    <Dialog title="Sign in">
      <SignInForm onCancel={closeDialog} />
    </Dialog>
  );
}
