import type { Target } from "../api/address";
import { ActionButton } from "./ActionButton";
import { MessageDialog } from "./MessageDialog";

export function MessageButtons({ target, kind }: { target: Target; kind?: string }) {
  return (
    <>
      <ActionButton label="Send" opens={<MessageDialog verb="Send" target={target} kind={kind} />} />
      <ActionButton label="Ask" opens={<MessageDialog verb="Ask" target={target} kind={kind} />} isPrimary />
    </>
  );
}
