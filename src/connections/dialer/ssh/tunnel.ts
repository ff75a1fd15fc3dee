import { rm } from "node:fs/promises";
import type { Socket } from "node:net";
import type { Destination } from "../../../core/contract/server";
import { cancelled, pause } from "../../../core/deadline";
import type { Failure } from "../../../core/failure";
import type { RouteHost } from "../route";
import { openSocket } from "../socket";
import { type Question, serveAskpass } from "./askpass";
import {
  canPrompt,
  chooseEndpoint,
  createPrivateDirectory,
  readConfig,
  type SshTarget,
  tunnelCommands,
} from "./command";
import {
  exited,
  hostKeyChanged,
  loginCanceled,
  loginTimedOut,
  notStarted,
  promptUnavailable,
  sshName,
  tunnelLost,
} from "./failures";
import { SshLog } from "./ssh-log";
import { superviseSsh } from "./supervisor";

const POLL_MS = 25;
const CLOSE_GRACE_MS = 1_000;
/** After an answer, the server may wait for the user to approve the login on a phone. */
const SECOND_FACTOR_MS = 60_000;

/** One run of ssh, which serves SOCKS after its login. */
export class Tunnel {
  readonly log = new SshLog();
  /** Resolves after the login, or rejects with a `Failure`. */
  readonly endpoint: Promise<Destination>;
  /** The same, but rejected while the login depends on the user. */
  unattended: Promise<Destination>;
  private rejectUnattended: (failure: Failure) => void = () => {};
  private readonly closing = new AbortController();
  private deadline?: NodeJS.Timeout;
  private isReady = false;
  private hasAsked = false;
  private openQuestions = 0;
  private openSockets = 0;

  constructor(
    private readonly target: SshTarget,
    private readonly host: RouteHost,
    private readonly onLoginFailed: (failure: Failure, hasAsked: boolean) => void,
  ) {
    this.endpoint = this.start().catch((error) => {
      this.close(notStarted(target, error));
      throw this.closing.signal.reason;
    });
    this.unattended = new Promise((resolve, reject) => {
      this.rejectUnattended = reject;
      this.endpoint.then(resolve, reject);
    });
    this.unattended.catch(() => {});
  }

  get isClosed(): boolean {
    return this.closing.signal.aborted;
  }

  track(socket: Socket): Socket {
    this.openSockets++;
    return socket.once("close", () => this.openSockets--);
  }

  /** Gives open sockets a moment to finish. */
  closeWhenIdle(): void {
    const close = () => this.close(cancelled(sshName(this.target)));
    if (this.openSockets) setTimeout(close, CLOSE_GRACE_MS).unref();
    else close();
  }

  private close(reason: Failure): void {
    if (this.isClosed) return;
    clearTimeout(this.deadline);
    if (!this.isReady) this.onLoginFailed(reason, this.hasAsked);
    this.closing.abort(reason);
  }

  private async start(): Promise<Destination> {
    const { target } = this;
    const { signal } = this.closing;
    this.resetDeadline();
    const config = await readConfig(target, signal);
    const dir = await createPrivateDirectory();
    const removeDirectory = () => rm(dir, { recursive: true, force: true }).catch(() => {});
    try {
      const endpoint = await chooseEndpoint(dir);
      const env = canPrompt(config) ? await serveAskpass(dir, this.ask, signal) : { SSH_ASKPASS_REQUIRE: "never" };
      for (const { args, listener } of tunnelCommands(target, config, endpoint)) {
        void superviseSsh({ dir, env, args, onLine: this.onLine }, signal)
          .then(
            () => this.close(exited(target, this.log.summary())),
            (error) => this.close(notStarted(target, error)),
          )
          .then(removeDirectory);
        await untilListening(listener, signal);
      }
      this.isReady = true;
      this.unattended = this.endpoint;
      this.resetDeadline();
      return endpoint;
    } catch (error) {
      await removeDirectory();
      throw error;
    }
  }

  private readonly onLine = (line: string): void => {
    const { log } = this;
    log.add(line);
    // With StrictHostKeyChecking off, a jump host's ssh only warns.
    if (log.hasChangedKey) this.close(hostKeyChanged(this.target, log.hop, log.hostKey));
  };

  private readonly ask = async ({ kind, prompt }: Question, withdrawn: AbortSignal): Promise<string | undefined> => {
    if (this.isClosed) return undefined;
    this.hasAsked = true;
    this.rejectUnattended(tunnelLost(this.target));
    this.openQuestions++;
    this.resetDeadline();
    // cmd.exe passes only the first line of a prompt, which lacks the fingerprint.
    const isCut = /^The authenticity of host.*$/.test(prompt);
    const question = {
      destination: this.target.destination,
      kind,
      prompt: isCut ? `${prompt}\n${this.log.hostKey}` : prompt,
    };
    const signal = AbortSignal.any([withdrawn, this.closing.signal]);
    const answer = await this.host.askSsh?.(question, signal).catch(() => undefined);
    this.openQuestions--;
    this.resetDeadline();
    if (answer === undefined && !signal.aborted)
      this.close(this.host.askSsh ? loginCanceled(this.target) : promptUnavailable(this.target));
    return answer;
  };

  private resetDeadline(): void {
    clearTimeout(this.deadline);
    if (this.isReady || this.isClosed || this.openQuestions) return;
    const ms = Math.max(this.host.timeout(), this.hasAsked ? SECOND_FACTOR_MS : 0);
    this.deadline = setTimeout(() => this.close(loginTimedOut(this.target, this.log.summary())), ms);
  }
}

async function untilListening(endpoint: Destination, signal: AbortSignal): Promise<void> {
  for (;;) {
    const socket = await openSocket(endpoint, signal).catch(() => undefined);
    if (socket) return void socket.destroy();
    await pause(POLL_MS, signal);
  }
}
