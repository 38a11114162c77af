import { href } from "../state/route";

/** A link to the page of a kind. */
export function KindLink({ name }: { name?: string }) {
  if (!name) return null;
  return <a href={href("kind", { name })}>{name}</a>;
}
