import type { Address } from "../../../core/address";
import type { Connection, Session, SessionContext } from "../../../core/contract/system";
import { buildPage } from "../../kit/paging";
import type { Opened } from "../client/connect";
import { messageNode, readMessage } from "./message-documents";
import { CHANNELS_FACTS, channelFacts, channelNodes, channelRows, channelsNode } from "./rows";
import { ChannelSearch } from "./search";
import { isInChannels, parseChannel } from "./target";

/** Adds what is below “Channels” to a session. A search of the connection never reaches it. */
export function withChannels<S extends Session & Required<Pick<Session, "search" | "ancestors">>>(
  session: S,
  opened: Opened,
  { values }: Connection,
  context: SessionContext,
): S {
  const channels = new ChannelSearch({ values, context }, session.decoder);
  const isList = (address: Address) => address.path.length === 1;
  const own = {
    search: {
      search: (address, ...request) => (isInChannels(address) ? channels : session.search).search(address, ...request),
    },
    async children(parent, request, signal) {
      if (!isInChannels(parent)) return session.children(parent, request, signal);
      return isList(parent) ? channelRows(opened, parent, request, signal) : buildPage([]);
    },
    async find(address, signal) {
      if (!isInChannels(address)) return session.find(address, signal);
      if (isList(address)) return channelsNode({ ...address, path: [] });
      const channel = parseChannel(address);
      return channel ? (await channelNodes(opened, address, [channel], signal))[0] : messageNode(address);
    },
    ancestors(address) {
      if (!isInChannels(address)) return session.ancestors(address);
      return isList(address) ? [] : [{ ...address, path: address.path.slice(0, 1), part: undefined }];
    },
    async describe(address, signal) {
      if (!isInChannels(address)) return session.describe(address, signal);
      const channel = parseChannel(address);
      return channel ? channelFacts(channel) : isList(address) ? CHANNELS_FACTS : [];
    },
    read: async (address, range, signal) =>
      isInChannels(address) ? readMessage(address, range) : session.read(address, range, signal),
    close() {
      channels.close();
      return session.close();
    },
  } satisfies Partial<Session>;
  return { ...session, ...own };
}
