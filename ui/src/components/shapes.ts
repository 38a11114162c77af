/** The SVG paths of a line and of the area below it. A missing value is a gap, and a value between gaps is a dot. */
export function shapesOf(xs: number[], values: (number | undefined)[], y: (value: number) => number) {
  let [line, area, dots] = ["", "", ""];
  values.forEach((value, i) => {
    if (value === undefined) return;
    const at = `${xs[i]},${y(value)}`;
    const [isFirst, isLast] = [values[i - 1] === undefined, values[i + 1] === undefined];
    line += isFirst ? `M${at}h0` : `L${at}`;
    if (isFirst && isLast) dots += `M${at}h0`;
    area += `${isFirst ? `M${xs[i]},${y(0)}` : ""}L${at}${isLast ? `V${y(0)}Z` : ""}`;
  });
  return { line, area, dots };
}
