import type { ComponentChildren } from "preact";
import { useEffect, useRef, useState } from "preact/hooks";
import { Problem } from "../api/problem";
import { Streamed } from "../api/streamed";
import { Command } from "../components/Command";
import { closeDialog, Dialog } from "../components/Dialog";
import { Notice, ProblemNotice } from "../components/Notice";
import { refreshAll } from "../state/poll";
import { attempt, isInDoubt } from "./attempts";
import type { Change } from "./change";
import { useDryRun } from "./dryRun";
import { Outcome } from "./Outcome";
import { PlanView } from "./PlanView";

interface Props {
  verb: string;
  subject: string;
  /** Missing while the form is incomplete. */
  change?: Change;
  /** After a success, the user may return to the form. */
  isRepeatable?: boolean;
  /** It is shown above the plan. */
  notice?: ComponentChildren;
  /** The form. */
  children?: ComponentChildren;
}

interface Sent {
  change: Change;
  response?: object;
  problem?: Problem;
}

function Doubt({ change }: { change: Change }) {
  if (!isInDoubt(change)) return null;
  return (
    <Notice tone="warning" title="An earlier attempt may have been executed.">
      {change.refusesKey
        ? "Only durable grains recognize a retry, so this receiver may handle the message twice."
        : "This is a retry with the same idempotency key."}
    </Notice>
  );
}

function ChangedPlan() {
  return (
    <Notice tone="warning" title="The plan has changed, so nothing was done.">
      Review it and confirm again. You are then asked only about a new loss, obstacle, target or rule.
    </Notice>
  );
}

/** The dialog of every action: it shows the dry run of a change, and makes the change if the confirmed plan still holds. */
export function Confirm({ verb, subject, change, isRepeatable, notice, children }: Props) {
  const { plan, problem, hasChanged, holds, repeat } = useDryRun(change);
  const [sent, setSent] = useState<Sent>();
  const isClosed = useRef(false);
  useEffect(() => () => void (isClosed.current = true), []);

  async function submit(event: Event) {
    event.preventDefault();
    if (!change || !plan || sent) return;
    setSent({ change });
    const outcome: Sent | undefined = (await holds())
      ? await attempt(change).then(
          (response) => ({ change, response }),
          (problem) => ({ change, problem }),
        )
      : undefined;
    // A streamed reply that arrives after the dialog was closed must not stay open.
    if (isClosed.current && outcome?.response instanceof Streamed) outcome.response.cancel();
    setSent(outcome);
    refreshAll();
  }

  function back() {
    setSent(undefined);
    repeat();
  }

  const shown = sent?.change ?? change;
  return (
    <Dialog title={`${verb} ${subject}`}>
      <form onSubmit={submit}>
        {children && <fieldset disabled={sent !== undefined}>{children}</fieldset>}
        {!sent && notice}
        {change && !sent && <Doubt change={change} />}
        {plan && hasChanged && !sent && <ChangedPlan />}
        {change && !sent && (problem ? <ProblemNotice problem={problem} /> : <PlanView plan={plan} />)}
        {sent &&
          (sent.problem ? <ProblemNotice problem={sent.problem} /> : <Outcome response={sent.response} />)}
        {shown && <Command words={shown.command} />}
        <div class="buttons">
          <button type="button" onClick={closeDialog}>
            {sent ? "Close" : "Cancel"}
          </button>
          {!sent && problem && (
            <button type="button" onClick={repeat}>
              Check again
            </button>
          )}
          {(sent?.problem || (sent?.response && isRepeatable)) && (
            <button type="button" onClick={back}>
              Back
            </button>
          )}
          {!sent && (
            <button class="primary" disabled={!plan}>
              {verb}
            </button>
          )}
        </div>
      </form>
    </Dialog>
  );
}
