import type { Operation } from "../api/types";
import { count, duration } from "../text/format";

export function Progress({ operation }: { operation: Operation }) {
  const { total, done, failed, skipped, etaSeconds } = operation.progress;
  const notes = [
    `${count(done)} of ${count(total)}`,
    failed > 0 && `${count(failed)} failed`,
    skipped > 0 && `${count(skipped)} skipped`,
    !operation.finishedAt && operation.phase,
    !operation.finishedAt && etaSeconds && `${duration(etaSeconds)} left`,
  ];
  const share = total > 0 ? (done + failed + skipped) / total : Number(operation.state === "succeeded");
  return (
    <div class="progress">
      <progress class={operation.state} value={share} aria-label="Progress" />
      <small>{notes.filter(Boolean).join(" · ")}</small>
      {operation.problem && <small>{operation.problem.detail}</small>}
    </div>
  );
}
