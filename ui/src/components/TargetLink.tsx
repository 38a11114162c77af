import { targetOf, targetOfName, type Target } from "../api/address";
import { href } from "../state/route";

export function TargetLink({ target, text }: { target: Target; text?: string }) {
  const link =
    target.grain === undefined ? href("actor", { name: target.actor }) : href("grain", { id: target.grain });
  return (
    <a class="name" href={link}>
      {text ?? target.grain ?? target.actor}
    </a>
  );
}

/** A link to the actor with a path, or to grain/KIND/NAME. */
export const NameLink = ({ name }: { name: string }) => <TargetLink target={targetOfName(name)} />;

/** A link to the actor or grain with an address, or to grain/KIND/NAME. Other texts are shown as they are. */
export function AddressLink({ address = "" }: { address?: string }) {
  const target = address.startsWith("grain/") ? targetOfName(address) : targetOf(address);
  return target ? <TargetLink target={target} /> : <span class="name">{address}</span>;
}
