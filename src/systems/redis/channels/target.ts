import { type Address, child, root, segmentBytes } from "../../../core/address";
import type { Shortcut } from "../../../core/contract/system";
import { type Text, text } from "../../../core/text";

/** the segment of the list of channels, beside the numbers of the databases */
export const CHANNELS = "channels";

const KINDS = ["channel", "pattern", "sharded"] as const;

export type ChannelKind = (typeof KINDS)[number];

/** What can be subscribed to: `channels/channel/news`, `channels/pattern/news.*`, `channels/sharded/news`. */
export interface Channel {
  readonly kind: ChannelKind;
  readonly name: Buffer;
}

/** Also true for the channels and their messages. */
export const isInChannels = ({ path }: Address): boolean => path[0] === CHANNELS;

/** Undefined for any other address, also for that of a message, which has one more segment. */
export function parseChannel({ path }: Address): Channel | undefined {
  const [list, first, name] = path;
  const kind = KINDS.find((known) => known === first);
  return list === CHANNELS && kind && name && path.length === 3
    ? { kind, name: Buffer.from(segmentBytes(name)) }
    : undefined;
}

export const channelAddress = (
  { profile, connection }: Address,
  kind: ChannelKind,
  name: string | Uint8Array,
): Address => child(root(profile, connection), CHANNELS, kind, name);

export const SUBSCRIBE_COMMANDS: Readonly<Record<ChannelKind, string>> = {
  channel: "SUBSCRIBE",
  pattern: "PSUBSCRIBE",
  sharded: "SSUBSCRIBE",
};

export const KIND_TITLES: Readonly<Record<ChannelKind, Text>> = {
  channel: text("Pub/Sub channel"),
  pattern: text("Pattern"),
  sharded: text("Sharded channel"),
};

export const listenShortcut: Shortcut = {
  id: "listenToChannel",
  title: text("Listen to Channel as a Subscriber…"),
  isLive: true,
  rows: { places: ["redis.channel"], lists: ["redis.channels"], icon: "broadcast" },
  place: {
    help: text("A channel or pattern, such as orders.*. Publishers will count you as a subscriber."),
    choices(typed, connection) {
      const kinds: readonly ChannelKind[] = /[*?[]/.test(typed)
        ? ["pattern", "channel", "sharded"]
        : ["channel", "sharded"];
      return kinds.map((kind) => ({
        address: channelAddress(connection, kind, typed),
        label: KIND_TITLES[kind],
        detail: text("{0} · counts as a subscriber until the panel is paused or closed", SUBSCRIBE_COMMANDS[kind]),
      }));
    },
  },
};
