import type { MessageType } from "../api/types";

/** One input of the form of a message. The input without a name is the whole message. */
export interface Input {
  name: string;
  type: string;
  control: "text" | "boolean" | "json";
  /** The field's default in protobuf's JSON mapping. */
  example: unknown;
}

/** The texts that the user has entered, by the names of the inputs. */
export type Entries = ReadonlyMap<string, string>;

const isObject = (value: unknown): value is Record<string, unknown> =>
  typeof value === "object" && value !== null;

// The JSON mapping accepts strings for numbers and enumerations, which keeps 64-bit integers exact.
function controlFor(example: unknown): Input["control"] {
  if (typeof example === "boolean") return "boolean";
  return typeof example === "string" || typeof example === "number" ? "text" : "json";
}

/** The skeleton of a type has only the first member of each oneof. */
function exampleOf(type: string): unknown {
  if (type === "bool") return false;
  return /^(string|bytes|float|double|[su]?(int|fixed)\d+)$/.test(type) ? "" : {};
}

export function inputsOf({ name, fields, skeleton }: MessageType, asJson: boolean): Input[] {
  // Well-known types, such as StringValue and Struct, have JSON forms without their fields.
  const hasFields = isObject(skeleton) && (fields.length === 0 || Object.keys(skeleton).length > 0);
  if (asJson || !hasFields)
    return [{ name: "", type: name, control: asJson ? "json" : controlFor(skeleton), example: skeleton }];
  return fields.map((field) => {
    const example = Object.hasOwn(skeleton, field.name) ? skeleton[field.name] : exampleOf(field.type);
    const control = field.repeated ? "json" : controlFor(example);
    return {
      name: field.name,
      type: field.repeated ? `repeated ${field.type}` : field.type,
      control,
      example,
    };
  });
}

function parseJson(text: string): unknown {
  return JSON.parse(text, (_, value) => {
    if (Number.isInteger(value) && !Number.isSafeInteger(value))
      throw new Error("Write integers of this size in quotes.");
    return value;
  });
}

/** Omits the fields that are empty. Throws if an entry is not valid JSON. */
export function messageOf(inputs: Input[], entries: Entries): unknown {
  const fields: [string, unknown][] = [];
  for (const { name, control, example } of inputs) {
    const text = entries.get(name);
    const value = text ? (control === "text" ? text : parseJson(text)) : undefined;
    if (name === "") return value ?? example;
    if (value !== undefined) fields.push([name, value]);
  }
  return Object.fromEntries(fields);
}
