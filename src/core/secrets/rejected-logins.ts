import { type Failure, isFailure } from "../failure";
import { isRejectedLogin } from "../polling";

/**
 * The logins of one connection that a server has rejected. Until the user or a program asks for another attempt, each
 * fails again without being sent. This also covers a read that goes on without one of its servers, and so never stops.
 */
export class RejectedLogins {
  private readonly failures = new Map<string, Failure>();

  /** Throws the earlier rejection, if there is one. @param login names the server, and the secret if it has several */
  assertAllowed(login: string): void {
    const failure = this.failures.get(login);
    if (failure) throw failure;
  }

  /** Remembers the error of an attempt if it is a rejection, and returns it. */
  record<E>(login: string, error: E): E {
    if (isFailure(error) && isRejectedLogin(error)) this.failures.set(login, error);
    return error;
  }

  allowRetry(): void {
    this.failures.clear();
  }
}
