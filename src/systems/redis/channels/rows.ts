import { type Address, child } from "../../../core/address";
import { shown, utf8 } from "../../../core/bytes";
import type { Gap } from "../../../core/contract/coverage";
import type { Fact } from "../../../core/contract/fact";
import type { Node, Page, PageRequest } from "../../../core/contract/system";
import { coverageOf, gap } from "../../../core/coverage";
import { Failure, hasCode, isFailure, orFailure } from "../../../core/failure";
import { plural, type Text, text, verbatim } from "../../../core/text";
import { buildPage, filtered, sliceNames } from "../../kit/paging";
import { type Command, fullName } from "../allowed";
import type { Opened } from "../client/connect";
import { isRefusal, refusalText } from "../client/refusals";
import { arrayIn, bytesListIn, numberIn, pairsIn, type Reply } from "../client/replies";
import { CHANNELS, type Channel, channelAddress, KIND_TITLES } from "./target";

export const channelsNode = (root: Address): Node => ({
  address: child(root, CHANNELS),
  kind: "redis.channels",
  label: "Channels",
  title: text("Channels"),
  icon: "broadcast",
  expandable: true,
  readable: false,
});

interface NodeReplies {
  readonly replies: readonly Reply[];
  /** of the nodes without a reply */
  readonly failures: readonly Failure[];
}

/** Each node of a cluster knows only its own subscribers, and replicas have some, too. */
async function askAll({ deployment, home }: Opened, command: Command, signal: AbortSignal): Promise<NodeReplies> {
  const nodes = [...(await deployment.nodes(signal)), ...((await deployment.replicas?.(signal)) ?? [])];
  const outcomes = await Promise.all(
    nodes.map((node) => node.callAmong(nodes.length, home, command, signal).catch(orFailure(signal))),
  );
  return {
    replies: outcomes.filter((outcome): outcome is Reply => !isFailure(outcome)),
    failures: outcomes.filter(isFailure),
  };
}

/** The channels that have subscribers. PUBSUB subscribes to nothing. */
export async function channelRows(
  opened: Opened,
  parent: Address,
  request: PageRequest,
  signal: AbortSignal,
): Promise<Page> {
  const gaps: Gap[] = [];
  const list = async (kind: Channel["kind"], command: Command): Promise<readonly Channel[]> => {
    const { replies, failures } = await askAll(opened, command, signal);
    const [failure] = failures;
    if (failure && !replies.length && kind === "channel") throw cannotList(command, failure);
    // Before Redis 7, there are no sharded channels.
    for (const one of failures.filter((error) => kind === "channel" || !hasCode(error, "unsupported")))
      gaps.push(
        gap(text("Channels may be missing: {0}", isRefusal(one) ? refusalText(fullName(command), one) : one.what)),
      );
    return replies.flatMap(bytesListIn).map((name) => ({ kind, name }));
  };
  const all = [
    ...(await list("channel", ["PUBSUB", "CHANNELS"])),
    ...(await list("sharded", ["PUBSUB", "SHARDCHANNELS"])),
  ];
  // The suffix, which no byte can be, tells a sharded channel from its namesake.
  const getKey = ({ name, kind }: (typeof all)[number]) =>
    `${name.toString("latin1")}${kind === "sharded" ? "\u0100" : ""}`;
  const distinct = [...new Map(all.map((channel) => [getKey(channel), channel])).values()];
  const piece = sliceNames(
    filtered(distinct, request.filter, ({ name }) => shown(name)),
    request,
    getKey,
  );
  const nodes = await channelNodes(opened, parent, piece.items, signal);
  return { ...buildPage(nodes, piece), coverage: coverageOf(nodes.length, ...gaps) };
}

export async function channelNodes(
  opened: Opened,
  connection: Address,
  channels: readonly Channel[],
  signal: AbortSignal,
): Promise<readonly Node[]> {
  const counts = await subscriberCounts(opened, channels, signal);
  return channels.map((channel) => {
    const { kind, name } = channel;
    const subscribers = counts.get(channel);
    const notes = kind === "channel" ? [] : [KIND_TITLES[kind]];
    return {
      address: channelAddress(connection, kind, name),
      kind: "redis.channel",
      label: shown(name) || '""',
      name: utf8(name),
      detail: notes,
      ...(subscribers && {
        detail: [withBound(plural(subscribers.total, "1 subscriber", "{0} subscribers"), subscribers), ...notes],
      }),
      icon: "broadcast",
      expandable: false,
      readable: false,
    };
  });
}

interface SubscriberCount {
  readonly total: number;
  readonly isLowerBound: boolean;
}

const withBound = (amount: Text, { isLowerBound }: SubscriberCount): Text =>
  isLowerBound ? text("≥ {0}", amount) : amount;

/** A channel is missing if its number is unknown. Subscribers of patterns are not counted. */
async function subscriberCounts(
  opened: Opened,
  channels: readonly Channel[],
  signal: AbortSignal,
): Promise<ReadonlyMap<Channel, SubscriberCount>> {
  const counts = new Map<Channel, SubscriberCount>();
  for (const [kind, subcommand] of [
    ["channel", "NUMSUB"],
    ["sharded", "SHARDNUMSUB"],
  ] as const) {
    const own = channels.filter((channel) => channel.kind === kind);
    if (!own.length) continue;
    const { replies, failures } = await askAll(opened, ["PUBSUB", subcommand, ...own.map(({ name }) => name)], signal);
    const lists = replies.map((reply) => pairsIn(arrayIn(reply)));
    for (const [index, channel] of replies.length ? own.entries() : []) {
      const total = lists.reduce((sum, pairs) => sum + numberIn(pairs[index]?.[1]), 0);
      counts.set(channel, { total, isLowerBound: failures.length > 0 });
    }
  }
  return counts;
}

export const CHANNELS_FACTS: readonly Fact[] = [
  { label: text("Command"), value: verbatim("PUBSUB CHANNELS") },
  {
    label: text("Channels"),
    value: text("Those with subscribers, except by pattern. Listing them subscribes to nothing."),
  },
];

export const channelFacts = ({ kind, name }: Channel): readonly Fact[] => [
  { label: KIND_TITLES[kind], value: verbatim(shown(name)) },
];

const cannotList = (command: Command, failure: Failure): Failure =>
  isRefusal(failure)
    ? new Failure({
        code: failure.code,
        what: text("Channels cannot be listed: {0}.", refusalText(fullName(command), failure)),
        why: failure.why,
        fix: text("Listening to a channel by its name may still work."),
      })
    : failure;
