import type { Socket } from "node:net";
import { AbstractConnector, type Command as LibraryCommand, Redis, type RedisOptions } from "ioredis";
import DataHandler from "ioredis/built/DataHandler";
import type { SentEnd, SentLog } from "../../../core/contract/sent";
import { errorMessage, isFailure } from "../../../core/failure";
import { type Command, fullName, HANDSHAKE, refusal } from "../allowed";
import { isReplyError } from "./replies";
import { encodeReply } from "./resp";

/**
 * ioredis with a guard where it writes to the socket. Only the handshake and `sendTogether` pass. Anything else that
 * the library might send by itself is refused.
 */
export class GuardedRedis extends Redis {
  private together = false;
  /** true while `sendAlone` reads a response, whose reader limits the number of lines itself */
  isReadingAlone = false;

  constructor(
    options: RedisOptions & { replyMapping?: "legacy" },
    private readonly hostPort: string,
    private readonly log: SentLog | undefined,
  ) {
    super(options);
  }

  /** Sends commands at once. The caller has checked that they are allowed. */
  sendTogether(commands: readonly Command[]): readonly Promise<unknown>[] {
    this.together = true;
    try {
      return commands.map(([name, ...args]) => this.callBuffer(name, args));
    } finally {
      this.together = false;
    }
  }

  /**
   * Sends one command or an encoded pipeline, and has `read` take its answer instead of the library, chunk by chunk, until it returns something. Only
   * while nothing else is under way.
   * @param getRest Returns the bytes after the response, if the library may send commands meanwhile.
   */
  sendAlone<T>(request: Command | Buffer, read: (chunk: Buffer) => T | undefined, getRest?: () => Buffer): Promise<T> {
    const { stream } = this;
    const [library] = stream.listeners("data") as ((chunk: Buffer) => void)[];
    return new Promise((resolve, reject) => {
      const end = () => {
        this.isReadingAlone = false;
        stream.off("data", take).off("close", lost);
        if (library) stream.prependListener("data", library);
      };
      const lost = () => {
        end();
        reject(new Error("Connection is closed."));
      };
      const take = (chunk: Buffer) => {
        try {
          const reply = read(chunk);
          if (reply === undefined) return;
          end();
          resolve(reply);
          const rest = getRest?.();
          if (rest?.length) library?.(rest);
        } catch (error) {
          end();
          reject(error);
        }
      };
      this.isReadingAlone = true;
      stream.on("data", take).once("close", lost);
      if (library) stream.off("data", library);
      stream.write(Buffer.isBuffer(request) ? request : encodeReply(request));
    });
  }

  override sendCommand(command: LibraryCommand, stream?: Parameters<Redis["sendCommand"]>[1]): unknown {
    if (this.together) return super.sendCommand(command, stream);
    const name = fullName([command.name, String(command.args[0] ?? "")]);
    if (!HANDSHAKE.has(name)) {
      command.reject(refusal(name));
      return command.promise;
    }
    const ended = this.log?.begin(this.hostPort, name);
    const reply = super.sendCommand(command, stream);
    command.promise.then(
      () => ended?.({ outcome: "answered" }),
      (error) => ended?.({ outcome: parseErrorCode(error) ? "refused" : "unanswered", code: parseErrorCode(error) }),
    );
    return reply;
  }
}

/** For the option `Connector`: makes the library use an open socket instead of opening its own. */
export const connectorFor = (socket: Socket): RedisOptions["Connector"] =>
  class extends AbstractConnector {
    constructor() {
      super(0);
      this.stream = socket;
    }

    async connect(): Promise<Socket> {
      return socket;
    }
  };

/**
 * Protects the extension host from malformed answers. The library throws uncaught exceptions for some of them (a null
 * without a pending command, a push without a name), which would end the process with all other extensions. Here, such
 * an answer only ends its own connection.
 */
Object.defineProperty(DataHandler.prototype, "dispatch", {
  value(this: { readonly redis: Redis }, handle: () => void): void {
    try {
      handle();
    } catch (error) {
      this.redis.stream.destroy(new Error(`Protocol error: ${errorMessage(error)}`));
    }
  },
});

/** The number of bytes that a socket has sent and received. */
interface Traffic {
  readonly bytesWritten: number;
  readonly bytesRead: number;
}

export class RequestLog {
  private underWay = 0;
  private begun = 0;

  constructor(
    private readonly log: SentLog,
    private readonly hostPort: string,
  ) {}

  /** Runs commands, and logs them when all answers have arrived. */
  async run<T>(
    commands: readonly Command[],
    socket: Traffic,
    send: () => Promise<readonly T[]>,
  ): Promise<readonly T[]> {
    const ended = this.log.begin(this.hostPort, formatOperation(commands));
    const { bytesWritten, bytesRead } = socket;
    // The traffic can only be attributed to this call if no other one was running.
    const alone = this.underWay === 0;
    const number = ++this.begun;
    this.underWay++;
    const end = (rest: Pick<SentEnd, "outcome" | "code">): void => {
      const received = alone && this.begun === number ? socket.bytesRead - bytesRead : undefined;
      ended({ sent, received, ...rest });
    };
    const replies = send();
    const sent = socket.bytesWritten - bytesWritten;
    try {
      const all = await replies;
      const error = all.find((reply) => parseErrorCode(reply) !== undefined);
      end(error === undefined ? { outcome: "answered" } : { outcome: "refused", code: parseErrorCode(error) });
      return all;
    } catch (error) {
      end({ outcome: "unanswered" });
      throw error;
    } finally {
      this.underWay--;
    }
  }
}

/** The code of a server's error, such as `NOPERM`; `ERR` if it has none. Undefined for other errors. */
function parseErrorCode(reply: unknown): string | undefined {
  if (isFailure(reply)) return codeIn(reply.why && "verbatim" in reply.why ? reply.why.verbatim : "");
  return isReplyError(reply) ? codeIn(reply.message) : undefined;
}

const codeIn = (words: string): string => /^[A-Z]{2,16}(?= )/.exec(words)?.[0] ?? "ERR";

function formatOperation(commands: readonly Command[]): string {
  const [only] = commands;
  if (commands.length === 1 && only) return fullName(only);
  const counts = new Map<string, number>();
  if (only && commands.every((command) => command === only)) return `${fullName(only)} ×${commands.length}`;
  for (const command of commands) {
    // A name that is already counted needs no conversion.
    const name = counts.has(command[0]) ? command[0] : fullName(command);
    counts.set(name, (counts.get(name) ?? 0) + 1);
  }
  return [...counts].map(([name, count]) => (count === 1 ? name : `${name} ×${count}`)).join(", ");
}
