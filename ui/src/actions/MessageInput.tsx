import { Field } from "../components/Field";
import type { Input } from "./messageForm";

export function MessageInput({
  input,
  text = "",
  onEdit,
}: {
  input: Input;
  text?: string;
  onEdit: (text: string) => void;
}) {
  const { name, type, control, example } = input;
  const edited = (event: { currentTarget: { value: string } }) => onEdit(event.currentTarget.value);
  const shared = { name, value: text, onInput: edited };
  return (
    <Field label={name || "Message"} note={control === "json" ? `${type}, as JSON` : type}>
      {control === "text" && (
        <input {...shared} autocomplete="off" spellcheck={false} placeholder={String(example)} />
      )}
      {control === "json" && (
        <textarea {...shared} rows={3} spellcheck={false} placeholder={JSON.stringify(example)} />
      )}
      {control === "boolean" && (
        <select {...shared}>
          <option value="">not set</option>
          <option>true</option>
          <option>false</option>
        </select>
      )}
    </Field>
  );
}
