import { shown } from "../../../core/bytes";
import type { Fact } from "../../../core/contract/fact";
import { hasCode, isFailure, orUnknown } from "../../../core/failure";
import { count, type Text, text, verbatim } from "../../../core/text";
import type { Client } from "../client/client";
import { getAcl, getConfig, whoAmI } from "../client/requests";
import { aclText } from "./znodes";

/** Who answers, which version it is, and which servers belong to the ensemble. */
export async function ensembleFacts(client: Client, signal: AbortSignal): Promise<readonly Fact[]> {
  const { server, session, isReadOnly } = await client.about(signal);
  const [status = "", [config]] = await Promise.all([
    client.status(signal).catch(orUnknown),
    client.ask([getConfig()], signal),
  ]);
  const told = (name: string) => new RegExp(`^${name}: (.*)$`, "m").exec(status)?.[1];
  const version = told("Zookeeper version")?.split(/[-,]/, 1)[0];
  const nodes = Number(told("Node count") ?? Number.NaN);
  const lines = config && !isFailure(config) ? config.data.toString().split("\n") : [];
  return [
    { label: text("Server"), value: verbatim(server) },
    ...(client.chroot ? [{ label: text("Root znode"), value: verbatim(shown(client.chroot)) }] : []),
    {
      label: text("Version"),
      isVersion: true,
      value: version === undefined ? text("unknown") : verbatim(shown(version)),
    },
    { label: text("Mode"), value: isReadOnly ? NO_QUORUM : modeText(told("Mode")) },
    ...(Number.isNaN(nodes) ? [] : [{ label: text("Znodes"), value: count(nodes) }]),
    { label: text("Session"), value: verbatim(session) },
    ...lines.flatMap((line) => {
      const [, number, rest] = /^server\.(\d+)=(.*)$/.exec(line) ?? [];
      return number === undefined ? [] : [{ label: text("Server {0}", number), value: verbatim(shown(rest ?? "")) }];
    }),
  ];
}

export const NO_QUORUM = text("read-only: it has no quorum, so its data may be stale");

const modeText = (mode: string | undefined): Text => (mode === undefined ? text("unknown") : verbatim(shown(mode)));

/** Who the servers take the user for, and what the root's ACL allows. */
export async function identityFacts(client: Client, signal: AbortSignal): Promise<readonly Fact[]> {
  const [[who], [acl]] = await Promise.all([client.ask([whoAmI], signal), client.ask([getAcl("/")], signal)]);
  const identity = isFailure(who)
    ? hasCode(who, "unsupported")
      ? text("unknown (requires ZooKeeper {0} or later)", "3.7")
      : text("unknown: {0}", who.what)
    : verbatim((who ?? []).map(shown).join(", "));
  return [
    { label: text("Logged in as"), value: identity },
    ...(acl && !isFailure(acl)
      ? [{ label: text("Access to {0}", "/"), value: verbatim(acl.map(aclText).join(", ")) }]
      : []),
  ];
}
