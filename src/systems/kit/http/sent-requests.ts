import type { ClientRequest, IncomingMessage } from "node:http";
import type { Socket } from "node:net";
import type { SentEnd, SentLog } from "../../../core/contract/sent";

/**
 * Logs an HTTP request when it has ended. A socket handles one request at a time, so all of its traffic belongs to this
 * request.
 */
export function logRequest(request: ClientRequest, log: SentLog, hostPort: string, operation: string): void {
  const ended = log.begin(hostPort, operation);
  let traffic = (): Pick<SentEnd, "sent" | "received"> => ({});
  let response: IncomingMessage | undefined;
  request.once("socket", (socket: Socket) => {
    const { bytesWritten, bytesRead } = socket;
    traffic = () => ({ sent: socket.bytesWritten - bytesWritten, received: socket.bytesRead - bytesRead });
  });
  request.once("response", (message) => {
    response = message;
  });
  request.once("close", () => ended({ ...traffic(), ...classifyOutcome(response) }));
}

function classifyOutcome(response: IncomingMessage | undefined): Pick<SentEnd, "outcome" | "code"> {
  const status = response?.statusCode;
  // A response that we stopped reading has no error; one that the server broke off has.
  if (status === undefined || response?.errored) return { outcome: "unanswered" };
  return status < 400 ? { outcome: "answered" } : { outcome: "refused", code: `${status}` };
}
