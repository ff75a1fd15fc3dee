import { getOrCreate } from "../../core/collections/group-by";
import type { MachineCredentials } from "../../core/contract/credentials";
import type { Connection, SessionContext } from "../../core/contract/system";
import { Failure } from "../../core/failure";
import { text } from "../../core/text";
import { fieldList } from "../../systems/kit/fields";
import { runCommand } from "./run-command";

export interface CredentialSources
  extends Pick<SessionContext, "timeout">,
    Partial<Pick<MachineCredentials, "loadKerberos">> {
  /** from the environment or from secret storage */
  storedSecret(field: string): Promise<string | undefined>;
}

/** A command times out before the login that waits for it, so that the error names the command and not the server. */
const SHARE_OF_TIMEOUT = 0.9;

/** Provides the credentials of one connection. */
export class Credentials implements MachineCredentials {
  private readonly running = new Map<string, Promise<string>>();

  /** @param closed ends running commands */
  constructor(
    private readonly connection: Pick<Connection, "values" | "foreign">,
    private readonly sources: CredentialSources,
    private readonly closed: AbortSignal,
  ) {}

  /** Simultaneous logins, such as to all nodes of a cluster, share one run of a command. */
  readonly secret: SessionContext["secret"] = (field) => {
    const commandField = `${field}Command`;
    const command = fieldList(this.connection.values[commandField]);
    if (!command.length) return this.sources.storedSecret(field);
    return getOrCreate(this.running, field, () =>
      this.readSecret(commandField, command).finally(() => this.running.delete(field)),
    );
  };

  private async readSecret(field: string, command: readonly string[]): Promise<string> {
    const output = await this.run(field, command, this.closed);
    if (!/[\r\n]/.test(output)) return output;
    throw new Failure({
      code: "authentication",
      what: text("The command for “{0}” printed more than one line.", field),
      fix: text("Make it print only the secret."),
      field,
    });
  }

  async run(field: string, command: readonly string[], signal: AbortSignal): Promise<string> {
    if (this.connection.foreign)
      throw new Failure({
        code: "authentication",
        what: text("Only profiles in your own user settings may run {0}.", command[0] ?? ""),
        fix: text("Copy the profile to your user settings."),
      });
    const deadline = new AbortController();
    const timer = setTimeout(() => deadline.abort(), this.sources.timeout() * SHARE_OF_TIMEOUT);
    try {
      return await runCommand(field, command, AbortSignal.any([signal, this.closed, deadline.signal]));
    } finally {
      clearTimeout(timer);
    }
  }

  loadKerberos(): unknown {
    if (!this.sources.loadKerberos) throw new Error("The host provides no Kerberos module");
    return this.sources.loadKerberos();
  }
}
