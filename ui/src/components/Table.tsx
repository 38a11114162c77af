import type { ComponentChildren } from "preact";
import { Paged } from "./Pager";

// More than a page that a node returns, so that such a list does not get a second pager.
const PAGE_SIZE = 200;

export const NO_MATCH = "Nothing matches the filter.";

export interface Column<T> {
  title: string;
  cell: (row: T) => ComponentChildren;
  /** Numbers and buttons are aligned to the right; only prose is wrapped between any two characters. */
  kind?: "number" | "buttons" | "prose";
}

interface Props<T> {
  rows: T[];
  rowKey: (row: T) => string;
  columns: Column<T>[];
  empty: ComponentChildren;
  /** The values of the filters of the list. While one is set, an empty list says nothing about the cluster. */
  filters?: unknown[];
  pageSize?: number;
}

export function Table<T>({ rows, empty, filters = [], pageSize = PAGE_SIZE, ...layout }: Props<T>) {
  if (rows.length === 0) return <p class="empty">{filters.some(Boolean) ? NO_MATCH : empty}</p>;
  return (
    <Paged key={JSON.stringify(filters)} items={rows} size={pageSize}>
      {(some) => <Rows rows={some} {...layout} />}
    </Paged>
  );
}

function Rows<T>({ rows, rowKey, columns }: Pick<Props<T>, "rows" | "rowKey" | "columns">) {
  return (
    <div class="table">
      <table>
        <thead>
          <tr>
            {columns.map(({ title, kind }) => (
              <th scope="col" data-kind={kind}>
                {title}
              </th>
            ))}
          </tr>
        </thead>
        <tbody>
          {rows.map((row) => (
            <tr key={rowKey(row)}>
              {columns.map(({ title, kind, cell }) => (
                <td data-kind={kind} data-title={title}>
                  {cell(row)}
                </td>
              ))}
            </tr>
          ))}
        </tbody>
      </table>
    </div>
  );
}
