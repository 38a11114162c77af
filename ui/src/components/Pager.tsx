import type { ComponentChildren } from "preact";
import { useSlices, type Paging } from "../state/search";
import { count } from "../text/format";

export function Pager({ pages: { pageNumber, previous, next }, note }: { pages: Paging; note?: string }) {
  if (!previous && !next) return null;
  return (
    <nav class="pager" aria-label="Pages">
      <span class="muted">
        Page {pageNumber}. {note}
      </span>
      <button type="button" disabled={!previous} onClick={previous}>
        Previous
      </button>
      <button type="button" disabled={!next} onClick={next}>
        Next
      </button>
    </nav>
  );
}

/** Shows `size` of the items at a time. */
export function Paged<T>({
  items,
  size,
  children,
}: {
  items: T[];
  size: number;
  children: (some: T[]) => ComponentChildren;
}) {
  const pages = useSlices(items, size);
  return (
    <>
      {children(pages.rows)}
      <Pager pages={pages} note={`${count(items.length)} in all.`} />
    </>
  );
}
