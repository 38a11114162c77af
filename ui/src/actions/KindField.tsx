import { Field } from "../components/Field";
import { useKinds } from "../state/kinds";

interface Props {
  /** The title of the empty value. */
  all: string;
  value: string;
  onChange: (kind: string) => void;
}

export function KindField({ all, value, onChange }: Props) {
  const kinds = useKinds().data;
  return (
    <Field label="Kind">
      <select value={value} onChange={(event) => onChange(event.currentTarget.value)}>
        <option value="">{all}</option>
        {kinds?.map(({ name }) => (
          <option key={name}>{name}</option>
        ))}
      </select>
    </Field>
  );
}
