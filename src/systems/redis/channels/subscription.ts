import { combineSignals } from "../../../core/activity";
import { shown } from "../../../core/bytes";
import type { SessionContext, Values } from "../../../core/contract/system";
import { pause } from "../../../core/deadline";
import { Failure, isFailure, unexpected } from "../../../core/failure";
import { isRejectedLogin } from "../../../core/polling";
import { text } from "../../../core/text";
import type { Command } from "../allowed";
import type { Outcome } from "../client/client";
import { type Opened, openDeployment } from "../client/connect";
import { isRefusal, refusalText } from "../client/refusals";
import { redirection, serverMessage } from "../client/replies";
import { allowSubscription } from "../permits/edits";
import type { MessageLog } from "./message-log";
import { type Channel, SUBSCRIBE_COMMANDS } from "./target";

/** A subscriber only receives, so it would never notice a connection that died silently. */
const PING_INTERVAL_MS = 5_000;
const MIN_RETRY_MS = 1_000;
const MAX_RETRY_MS = 15_000;

/** Subscribes on connections of its own, and again after a loss, until its signal is aborted. */
export class Subscription {
  /** settles after the first attempt */
  readonly started: Promise<void>;
  /** why it has given up */
  failure: Failure | undefined;
  /** the last moment at which it is known to have worked */
  private confirmedAt = 0;

  constructor(
    private readonly server: { readonly values: Values; readonly context: SessionContext },
    private readonly channel: Channel,
    private readonly log: MessageLog,
    readonly signal: AbortSignal,
  ) {
    this.started = new Promise((resolve) => void this.run(resolve).finally(resolve));
  }

  private async run(onSubscribed: () => void): Promise<void> {
    const { signal, log } = this;
    // At once, so that it cannot follow the start of the next subscription.
    const onAbort = () =>
      isFailure(signal.reason) ? log.interrupted(this.confirmedAt, signal.reason.what) : log.interrupted(Date.now());
    signal.addEventListener("abort", onAbort, { once: true });
    let pauseMs = MIN_RETRY_MS;
    while (!signal.aborted) {
      const failure = await this.listen(() => {
        pauseMs = MIN_RETRY_MS;
        onSubscribed();
      });
      if (signal.aborted) return;
      log.interrupted(this.confirmedAt, failure.what);
      if (!this.confirmedAt || isFinal(failure)) {
        this.failure = failure;
        return signal.removeEventListener("abort", onAbort);
      }
      await pause(pauseMs, signal, { ref: false }).catch(() => {});
      pauseMs = Math.min(2 * pauseMs, MAX_RETRY_MS);
    }
  }

  /** One connection, from its start to its end. Closing it unsubscribes. */
  private async listen(onSubscribed: () => void): Promise<Failure> {
    const lost = new AbortController();
    const signal = combineSignals(this.signal, lost.signal);
    const { channel, log } = this;
    const context = { ...this.server.context, lost: (reason: unknown) => lost.abort(reason) };
    const hear = (name: Buffer, value: Buffer): void => {
      if (!signal.aborted) log.add(name, value, Date.now());
    };
    // The library only recognises these commands in lower case.
    const subscribe: Command = [SUBSCRIBE_COMMANDS[channel.kind].toLowerCase(), channel.name];
    let opened: Opened | undefined;
    try {
      opened = await openDeployment(this.server.values, context, signal, () => allowSubscription(subscribe), hear);
      const send = await senderFor(opened, channel, signal);
      const refused = (await send(subscribe)).find(isFailure);
      if (refused) throw cannotSubscribe(channel, refused);
      signal.throwIfAborted();
      this.confirmedAt = Date.now();
      log.subscribed(this.confirmedAt);
      onSubscribed();
      return await this.keepAlive(send, signal);
    } catch (error) {
      const reason: unknown = lost.signal.aborted ? lost.signal.reason : error;
      return isFailure(reason) ? reason : unexpected(reason);
    } finally {
      opened?.deployment.close();
    }
  }

  private async keepAlive(send: Send, signal: AbortSignal): Promise<never> {
    // The server logs each refused command, so PING is not repeated if the user may not run it.
    for (let mayPing = true; ;) {
      await pause(PING_INTERVAL_MS, signal, { ref: false });
      if (!mayPing) continue;
      const sentAt = Date.now();
      for (const outcome of await send(["ping"])) {
        if (isRefusal(outcome)) mayPing = false;
        else if (isFailure(outcome)) throw outcome;
        // Only a subscribed connection answers with a list. This one has replaced it.
        else if (!Array.isArray(outcome))
          throw new Failure({ code: "closed", what: text("The subscription has ended.") });
      }
      this.confirmedAt = sentAt;
    }
  }
}

type Send = (command: Command) => Promise<readonly Outcome[]>;

/** A cluster forwards messages to every node, except sharded ones and keyspace notifications. */
async function senderFor(
  { deployment, home, node }: Opened,
  { kind, name }: Channel,
  signal: AbortSignal,
): Promise<Send> {
  if (kind === "sharded") return (command) => deployment.batch(home, [{ key: name, command }], signal);
  const nodes = /^__key(space@|event@|\*)/.test(name.toString("latin1")) ? await deployment.nodes(signal) : [node];
  return async (command) => (await Promise.all(nodes.map((one) => one.batch(home, [command], signal)))).flat();
}

/** Whether another attempt would fail in the same way. */
const isFinal = (failure: Failure): boolean =>
  isRejectedLogin(failure) || (isRefusal(failure) && !redirection(failure));

function cannotSubscribe({ kind, name }: Channel, failure: Failure): Failure {
  if (!isRefusal(failure)) return failure;
  const { code, why, fix } = failure;
  if (code !== "denied" || !/permissions to access .*channel/i.test(serverMessage(failure))) {
    const what = text("Listening is not possible: {0}.", refusalText(SUBSCRIBE_COMMANDS[kind], failure));
    return new Failure({ code, what, why, fix });
  }
  return new Failure({
    code,
    what: text("Your user is not authorized to subscribe to {0}.", shown(name)),
    why,
    fix:
      kind === "pattern"
        ? text("A pattern must be in the user's ACL exactly as typed. Ask for the rule {0}.", `&${shown(name)}`)
        : text("Ask for the ACL rule {0}, or use another user in the profile.", `&${shown(name)}`),
  });
}
