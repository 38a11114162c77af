import type { ComponentChildren } from "preact";

export function Field({
  label,
  note,
  children,
}: {
  label: string;
  note?: string;
  children: ComponentChildren;
}) {
  return (
    <label class="field">
      <span>
        {label} {note && <small>{note}</small>}
      </span>
      {children}
    </label>
  );
}
