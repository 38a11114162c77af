import type { ComponentChildren } from "preact";
import { useState } from "preact/hooks";
import { request } from "../api/client";
import { Problem } from "../api/problem";
import { Command } from "../components/Command";
import { closeDialog, Dialog } from "../components/Dialog";
import { ProblemNotice } from "../components/Notice";
import { refreshAll } from "../state/poll";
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
  /** The form. */
  children?: ComponentChildren;
}

/** The dialog of every action: it shows the dry run of a change, and makes the change after a confirmation. */
export function Confirm({ verb, subject, change, isRepeatable, children }: Props) {
  const { plan, problem, repeat } = useDryRun(change);
  const [sent, setSent] = useState<{ response?: object; problem?: Problem }>();

  async function submit(event: Event) {
    event.preventDefault();
    if (!change || !plan || sent) return;
    setSent({});
    setSent(
      await request<object>(change.path, { query: change.query, body: change.body ?? {} }).then(
        (response) => ({ response }),
        (error) => ({ problem: Problem.from(error) }),
      ),
    );
    refreshAll();
  }

  function back() {
    setSent(undefined);
    repeat();
  }

  return (
    <Dialog title={`${verb} ${subject}`}>
      <form onSubmit={submit}>
        {children && <fieldset disabled={sent !== undefined}>{children}</fieldset>}
        {change && !sent && (problem ? <ProblemNotice problem={problem} /> : <PlanView plan={plan} />)}
        {sent &&
          (sent.problem ? <ProblemNotice problem={sent.problem} /> : <Outcome response={sent.response} />)}
        {change && <Command words={change.command} />}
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
