import { useState } from "preact/hooks";
import type { Member } from "../api/types";
import { Field } from "../components/Field";
import { Confirm } from "./Confirm";
import { setWeight } from "./placement";

export function WeightDialog({ member: { name, weight } }: { member: Member }) {
  const [text, setText] = useState(String(weight ?? ""));
  return (
    <Confirm
      verb="Set"
      subject={`the weight of ${name}`}
      change={text ? setWeight(name, Number(text)) : undefined}
    >
      <Field label="Weight" note="the default is 100, and a member with 0 is avoided">
        <input
          name="weight"
          type="number"
          min={0}
          max={1000}
          value={text}
          onInput={(event) => setText(event.currentTarget.value)}
        />
      </Field>
    </Confirm>
  );
}
