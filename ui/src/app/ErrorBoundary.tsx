import type { ComponentChildren } from "preact";
import { useErrorBoundary } from "preact/hooks";
import { Notice } from "../components/Notice";

/** Keeps the navigation usable if a view throws. */
export function ErrorBoundary({ children }: { children: ComponentChildren }) {
  const [error] = useErrorBoundary(console.error);
  return error ? (
    <Notice tone="bad" title="This view has failed.">
      {String(error)}
    </Notice>
  ) : (
    <>{children}</>
  );
}
