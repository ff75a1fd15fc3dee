import type { Address } from "../../../core/address";
import type { Connection, Session, SessionContext } from "../../../core/contract/system";
import { Failure } from "../../../core/failure";
import { text } from "../../../core/text";
import { CONNECT } from "../connection/connect-service";
import { ConnectClient } from "./client";
import { Connectors } from "./connectors";
import { CONNECTORS } from "./nodes";

type BrokerSession = Session & Required<Pick<Session, "probe" | "lag" | "rights" | "readValue" | "search">>;

const isConnectAddress = ({ path }: Address): boolean => path[0] === CONNECTORS;

/** Adds Kafka Connect to a session, if its connection has one. Nothing is sent until connectors are needed. */
export function withConnectors<S extends BrokerSession>(
  session: S,
  connection: Connection,
  context: SessionContext,
): S {
  const url = CONNECT.address(connection.values);
  if (!url) return session;
  const closed = new AbortController();
  const client = new ConnectClient(url, connection.values, context);
  const connectors = new Connectors(connection, client, context, closed.signal);
  const route = (address: Address) => (isConnectAddress(address) ? connectors : session);
  const routed: Partial<Session> = {
    children: (parent, request, signal) => route(parent).children(parent, request, signal),
    find: (address, signal) => route(address).find(address, signal),
    describe: (address, signal) => route(address).describe(address, signal),
    read: (address, range, signal) => route(address).read(address, range, signal),
    readValue: async (address, range, signal) =>
      isConnectAddress(address) ? undefined : session.readValue(address, range, signal),
    async probe(levels, signal) {
      const isOwn = levels.map(({ parent }) => isConnectAddress(parent));
      if (!isOwn.includes(true)) return session.probe(levels, signal);
      connectors.refresh();
      const signals = await session.probe(levels, signal);
      const own = connectors.probe();
      return signals.map((other, index) => (isOwn[index] ? own : other));
    },
    search: {
      async search(address, request, signal) {
        if (isConnectAddress(address))
          throw new Failure({ code: "unsupported", what: text("Only topics can be searched.") });
        return session.search.search(address, request, signal);
      },
    },
    lag: { ...session.lag, readFailures: (signal) => connectors.readFailures(signal) },
    rights: async (signal) => (await Promise.all([session.rights(signal), connectors.checkLogin(signal)])).flat(),
    close() {
      closed.abort();
      client.close();
      return session.close();
    },
  };
  return { ...session, ...routed };
}
