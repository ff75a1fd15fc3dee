import type { Server } from "../../../core/contract/server";
import type { SessionContext } from "../../../core/contract/system";
import { Failure, hasCode, isFailure, orFailure } from "../../../core/failure";
import { type Text, text } from "../../../core/text";
import { formatHostPort } from "../../kit/fields";
import { probe } from "../../kit/health";
import type { FourLetterWord } from "../allowed";
import { askStatus, Connection } from "../client/connection";
import { isNotWhitelisted, parseServerId } from "../client/four-letter-words";
import { getConfig } from "../client/requests";
import { type Member, type Membership, parseMembership, serverIdOfSession } from "./membership";

export type RequestContext = Pick<SessionContext, "dial" | "sent" | "timeout">;

const formatServerName = (server: Server): Text => text("ZooKeeper at {0}", formatHostPort(server));

/** Sends a four-letter word. @param parse returns undefined for an unexpected response */
export function askWord<T>(
  context: RequestContext,
  server: Server,
  word: FourLetterWord,
  parse: (response: string) => T | undefined,
  signal: AbortSignal,
): Promise<T | Failure> {
  const name = formatServerName(server);
  return probe(name, context, signal, async (inner) => {
    const ask = () => askStatus({ dial: context.dial, sent: context.sent, server }, word, inner);
    const first = await ask().catch((error: unknown) => (hasCode(error, "closed") ? "" : Promise.reject(error)));
    // A server that leaves the quorum closes all connections, also this one (`Learner.shutdown`), but keeps listening.
    const response = first || (await ask());
    if (isNotWhitelisted(response)) {
      const what = text("{0} does not allow “{1}”: add it to 4lw.commands.whitelist in zoo.cfg.", name, word);
      return new Failure({ code: "denied", what });
    }
    return parse(response) ?? new Failure({ code: "protocol", what: text("{0} sent an unexpected response.", name) });
  });
}

/**
 * Finds out which member listens at an address. Without `conf`, only a session id tells. The servers log that session like
 * any other, so the caller remembers the result.
 */
export function identify(
  context: RequestContext,
  server: Server,
  members: readonly Member[],
  signal: AbortSignal,
): Promise<string | undefined | Failure> {
  const { dial, sent } = context;
  return probe(formatServerName(server), context, signal, async (inner) => {
    const id = await askStatus({ dial, sent, server }, "conf", inner).then(parseServerId, orFailure(inner));
    if (typeof id === "string") return id;
    return inSession(context, server, inner, async ({ session }) => serverIdOfSession(session, members));
  });
}

/** Reads the members at one server, for when the client's own session hangs. */
export function readMembership(
  context: RequestContext,
  server: Server,
  signal: AbortSignal,
): Promise<Membership | Failure> {
  return probe(formatServerName(server), context, signal, (inner) =>
    inSession(context, server, inner, async (connection) => {
      const [config] = await connection.ask([getConfig()], inner);
      return isFailure(config) ? config : parseMembership(config?.data.toString() ?? "");
    }),
  );
}

/** Runs `use` in a short session without a login. */
async function inSession<T>(
  { dial, sent }: RequestContext,
  server: Server,
  signal: AbortSignal,
  use: (connection: Connection) => Promise<T>,
): Promise<T> {
  const options = { dial, sent, server, chroot: "", login: undefined, access: "observe", readOnly: true } as const;
  const connection = await Connection.open(options, signal);
  return use(connection).finally(() => connection.close());
}
