import type { Socket } from "node:net";
import type { Destination } from "../../core/contract/server";
import type { Text } from "../../core/text";

/** An SSH tunnel or a proxy. Host names are resolved at its far end. */
export interface Route {
  /** The route's name for the middle of a sentence, such as "the SSH host bastion". */
  readonly name: Text;
  /** The field that configures the route. It is absent for the editor's proxy. */
  readonly field?: "ssh" | "proxy";
  /**
   * Brings the route up at the user's request, even after a rejected login. Rejects with a `Failure`. It has its own
   * deadline, which excludes the time that the user takes to answer questions.
   */
  connect(signal: AbortSignal): Promise<void>;
  /** Forgets a rejected or canceled login, which is otherwise not repeated. */
  allowRetry(): void;
  /** Opens a socket without TLS. Rejects with a `Failure` that names the route. */
  open(destination: Destination, signal: AbortSignal): Promise<Socket>;
}

/** What routes and TLS need from the editor. */
export interface RouteHost {
  timeout(): number;
  /**
   * Passes a prompt of ssh to the user. Resolves to undefined if the user declines. The signal withdraws the question.
   */
  readonly askSsh?: (question: SshQuestion, signal: AbortSignal) => Promise<string | undefined>;
  /** The proxy that the editor would use for a URL. */
  readonly editorProxy?: (url: string) => Promise<EditorProxy | undefined>;
  /** Whether to read and trust the operating system's certificate authorities. */
  readonly usesSystemCertificates?: () => boolean;
}

export interface SshQuestion {
  readonly destination: string;
  /** A confirmation is answered with "yes". A notice, such as to touch a security key, takes no answer. */
  readonly kind: "secret" | "confirmation" | "notice";
  /** The text of the prompt. It comes from ssh or from the server, so it must not be trusted. */
  readonly prompt: string;
}

export interface EditorProxy {
  readonly url: string;
  /** The value of the Proxy-Authorization header, if the URL has no login. */
  readonly authorization?: string;
  /** Answers a Proxy-Authenticate header with the editor's own login. `state` is shared by the attempts for one socket. */
  readonly authenticate?: (challenges: readonly string[], state: object) => Promise<string | undefined>;
}
