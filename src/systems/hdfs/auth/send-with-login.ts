import { type Failure, isFailure } from "../../../core/failure";
import { formatHostPort } from "../../kit/fields";
import { type Call, withinCall } from "../client/call";
import type { Endpoint } from "../client/endpoint";
import { formatServerName } from "../client/failures";
import { remoteException } from "../client/remote";
import type { Message, Request, Transport } from "../client/transport";
import type { Authenticator, Authorization } from "./authenticator";

/** A request to a NameNode or a gateway of the profile. */
export interface LoginRequest extends Omit<Request, "target" | "headers"> {
  readonly origin: Endpoint;
  target(login: Authorization["query"]): string;
}

export type ReadResponse<T> = (message: Message, login: Authorization) => Promise<T>;

/** Sends a request with credentials, and once more if they are rejected and there are others. */
export async function sendWithLogin<T>(
  transport: Transport,
  authenticator: Authenticator,
  request: LoginRequest,
  call: Call,
  read: ReadResponse<T>,
): Promise<T> {
  const { origin: endpoint, method, operation, role, body } = request;
  const server = formatServerName({ host: formatHostPort(endpoint), role });
  for (let canRetry = body === undefined; ; canRetry = false) {
    const login = await withinCall(server, call, async (signal) => {
      const authorization = await authenticator.authorize({ endpoint, method, operation }, signal);
      if (signal.aborted) authorization.onSettled?.();
      return authorization;
    });
    // A route can also fail to log in, which says nothing about these credentials.
    let hasResponse = false;
    try {
      const attempt = { ...request, target: request.target(login.query), headers: login.headers };
      return await transport.send(attempt, call, (message) => {
        hasResponse = true;
        login.onResponse?.(message);
        return read(message, login);
      });
    } catch (error) {
      if (!hasResponse || !isRejection(error)) throw error;
      const hasOthers = await withinCall(server, call, async () => login.onRejected?.(error, canRetry));
      if (!hasOthers || !canRetry) throw error;
    } finally {
      login.onSettled?.();
    }
  }
}

/** Hadoop's authentication filter responds with a bare 403; a missing permission comes with an exception. */
const isRejection = (error: unknown): error is Failure =>
  isFailure(error) && (error.code === "authentication" || (error.code === "denied" && !remoteException(error)));
