import { useState } from "preact/hooks";
import type { Target } from "../api/address";
import type { Get } from "../api/client";
import { absentIf, Problem } from "../api/problem";
import type { Kind, List, MessageType } from "../api/types";
import { path } from "../api/url";
import { Checkbox } from "../components/Checkbox";
import { Field } from "../components/Field";
import { Notice, ProblemNotice } from "../components/Notice";
import { usePoll } from "../state/poll";
import { deliver, type Change } from "./change";
import { Confirm } from "./Confirm";
import { inputsOf, messageOf, type Entries } from "./messageForm";
import { MessageInput } from "./MessageInput";

const RARELY = { intervalMs: 30_000 };

async function describeReceiver(get: Get, kind?: string) {
  const known = kind ? await get<Kind>(path`/v1/kinds/${kind}`).catch(absentIf(404)) : undefined;
  return { types: await acceptedTypes(get, known), isDurable: known?.durable !== undefined };
}

/** The types that a kind handles, or all types if it accepts any. */
async function acceptedTypes(get: Get, known?: Kind): Promise<string[]> {
  if (known?.accepts.length) return known.accepts;
  const { items } = await get<List<{ name: string }>>("/v1/types", { limit: 10_000 });
  return [...new Set(["google.protobuf.StringValue", ...items.map(({ name }) => name)])];
}

export function MessageDialog({
  verb,
  target,
  kind,
}: {
  verb: "Send" | "Ask";
  target: Target;
  kind?: string;
}) {
  const [form, setForm] = useState({ type: "", asJson: false, entries: new Map() as Entries });
  const receiver = usePoll((get) => describeReceiver(get, kind), [kind], RARELY);
  const type = form.type || receiver.data?.types[0];
  const schema = usePoll(
    async (get) => (type ? get<MessageType>(path`/v1/types/${type}`) : undefined),
    [type],
    RARELY,
  );
  const inputs = schema.data ? inputsOf(schema.data, form.asJson) : [];
  const problem = receiver.problem ?? schema.problem;

  let change: Change | undefined, mistake: string | undefined;
  try {
    change = schema.data && {
      ...deliver(verb, target, schema.data.name, messageOf(inputs, form.entries)),
      refusesKey: !receiver.data?.isDurable,
    };
  } catch (error) {
    mistake = Problem.from(error).message;
  }

  return (
    <Confirm
      verb={verb}
      subject={`${verb === "Send" ? "to " : ""}${target.grain ?? target.actor}`}
      change={change}
      isRepeatable
    >
      <Field label="Type">
        <select
          name="@type"
          value={type}
          onChange={(event) => setForm({ ...form, type: event.currentTarget.value, entries: new Map() })}
        >
          {receiver.data?.types.map((name) => (
            <option key={name}>{name}</option>
          ))}
        </select>
      </Field>
      {inputs.map((input) => (
        <MessageInput
          key={input.name}
          input={input}
          text={form.entries.get(input.name)}
          onEdit={(text) =>
            setForm((latest) => ({ ...latest, entries: new Map(latest.entries).set(input.name, text) }))
          }
        />
      ))}
      <Checkbox
        checked={form.asJson}
        onChange={() => setForm({ ...form, asJson: !form.asJson, entries: new Map() })}
      >
        Enter the whole message as JSON
      </Checkbox>
      {problem && <ProblemNotice problem={problem} />}
      {mistake && (
        <Notice tone="bad" title="The JSON is invalid.">
          {mistake}
        </Notice>
      )}
    </Confirm>
  );
}
