import type { Member } from "../../api/types";
import { Notice } from "../../components/Notice";
import { Stat } from "../../components/Stat";
import type { Column } from "../../components/Table";
import { hasFailed } from "../../state/cluster";
import { href } from "../../state/route";
import { plural, UNKNOWN } from "../../text/format";
import { byText } from "../../text/order";

/** The versions that run, with the names of their members. It is empty if no member sets cluster.app-version. */
function versionsOf(members: Member[] = []) {
  const running = members.filter((member) => !hasFailed(member) && member.impl === "cpp");
  if (!running.some(({ appVersion }) => appVersion)) return [];
  return [...new Set(running.map(({ appVersion }) => appVersion))]
    .map((version) => ({
      version: version ?? "No version",
      names: running.filter(({ appVersion }) => appVersion === version).map(({ name }) => name),
    }))
    .sort(byText(({ version }) => version));
}

export function AppVersionStat({ members }: { members?: Member[] }) {
  const [first, ...others] = versionsOf(members);
  if (!first) return null;
  return others.length === 0 ? (
    <Stat title="App version" value={first.version}>
      on {plural(first.names.length, "member")}
    </Stat>
  ) : (
    <Stat title="App version" value="mixed">
      {plural(others.length + 1, "version")}
    </Stat>
  );
}

export function MixedAppVersions({ members }: { members?: Member[] }) {
  const versions = versionsOf(members);
  if (versions.length < 2) return null;
  return (
    <Notice tone="info" title="The members run different versions of the application.">
      {versions.map(({ version, names }) => (
        <div key={version}>
          {version} on {names.join(", ")}
        </div>
      ))}
      <a href={href("roll")}>Compare their failures</a>
    </Notice>
  );
}

/** A cluster without versions has no such column. */
export function appVersionColumns(members: Member[]): Column<Member>[] {
  if (!members.some(({ appVersion }) => appVersion)) return [];
  return [{ title: "App", cell: ({ appVersion }) => appVersion ?? UNKNOWN }];
}
