import type { ComponentChildren } from "preact";
import type { Member } from "../../api/types";
import { Card } from "../../components/Card";
import { Facts } from "../../components/Facts";
import { Loaded } from "../../components/Loaded";
import { Notice } from "../../components/Notice";
import { Page } from "../../components/Page";
import { Restricted } from "../../components/Restricted";
import { Tabs } from "../../components/Tabs";
import { hasFailed, useCluster } from "../../state/cluster";
import { href, type Parameters } from "../../state/route";
import { brief, count, duration } from "../../text/format";
import { Calls } from "../traffic/Calls";
import { Messages } from "../traffic/Messages";
import { Configuration } from "./Configuration";
import { Log } from "./Log";
import { MemberActions } from "./MemberActions";
import { failure, isWaiting, MemberState } from "./MemberState";
import { Readiness } from "./Readiness";
import { Resources } from "./Resources";
import { Busiest, Utilization } from "./Work";

const TABS = { member: "Status", log: "Log", configuration: "Configuration" };

type Contents = (member: Member) => ComponentChildren;

function Details({ member }: { member: Member }) {
  const link = (view: string, number?: number) =>
    number !== undefined && <a href={href(view, { node: member.name })}>{count(number)}</a>;
  return (
    <Card title="Details" command={["members", member.name]}>
      <div class="wide">
        <Facts
          facts={{
            Address: member.id,
            "Node zone": member.nodeZone,
            Roles: member.roles.join(", "),
            "App version": member.appVersion,
            goaktd: member.version,
            Uptime: member.uptimeSeconds !== undefined && duration(member.uptimeSeconds),
            Actors: link("actors", member.actors),
            Grains: link("grains", member.grains),
            Load: member.work && brief(member.work.load),
            Busy: member.work && <Utilization work={member.work} />,
            Cordoned: member.cordon?.reason,
            Problem: !hasFailed(member) && member.problem,
          }}
        />
      </div>
    </Card>
  );
}

function Body({ member, children }: { member: Member; children: Contents }) {
  if (hasFailed(member) || member.impl === "go")
    return (
      <>
        {hasFailed(member) ? (
          <Notice tone="bad" title={failure(member)}>
            It stays listed until it returns, a new member replaces it, you forget it, or a day has passed.
          </Notice>
        ) : (
          <Notice
            tone="info"
            title="GoAkt (Go) members do not report their metrics, log and configuration."
          />
        )}
        <Details member={member} />
      </>
    );
  return (
    <>
      <Tabs label="Member" views={TABS} parameters={{ name: member.name }} />
      {children(member)}
    </>
  );
}

/** The frame of the views of a member. `name` can also be its id. */
function MemberPage({ name = "", children }: { name?: string; children: Contents }) {
  const { members } = useCluster();
  const named = members.data?.filter((member) => member.name === name || member.id === name);
  const member = named?.find((one) => !hasFailed(one)) ?? named?.[0];
  return (
    <Page
      title={member?.name ?? name}
      summary={member && <MemberState member={member} />}
      actions={member && <MemberActions member={member} />}
    >
      {member ? (
        <Body member={member}>{children}</Body>
      ) : (
        <Loaded from={members}>
          {() => (
            <Notice tone="info" title="The cluster has no such member.">
              It may have left or been forgotten. See <a href={href("members")}>the current members</a>.
            </Notice>
          )}
        </Loaded>
      )}
    </Page>
  );
}

export function MemberStatus({ name }: Parameters) {
  return (
    <MemberPage name={name}>
      {(member) => (
        <>
          {isWaiting(member) && <Readiness member={member} />}
          <Details member={member} />
          <Busiest member={member} />
          <Resources node={member.name} />
          <Calls nodes={member.name} />
          <Messages nodes={member.name} />
        </>
      )}
    </MemberPage>
  );
}

export function MemberLog({ name, level, grep }: Parameters) {
  return (
    <MemberPage name={name}>
      {(member) => (
        <Restricted what="The log">
          <Log node={member.name} level={level} grep={grep} />
        </Restricted>
      )}
    </MemberPage>
  );
}

export function MemberConfiguration({ name, key, settings }: Parameters) {
  return (
    <MemberPage name={name}>
      {(member) => (
        <Restricted what="The configuration">
          <Configuration node={member.name} search={key} showsAll={settings === "all"} />
        </Restricted>
      )}
    </MemberPage>
  );
}
