import type { Search } from "../state/search";

export function Pager({ search: { pageNumber, previous, next } }: { search: Search<unknown> }) {
  if (!previous && !next) return null;
  return (
    <nav class="pager" aria-label="Pages">
      <span class="muted">Page {pageNumber}. Names are sorted within each page only.</span>
      <button disabled={!previous} onClick={previous}>
        Previous
      </button>
      <button disabled={!next} onClick={next}>
        Next
      </button>
    </nav>
  );
}
