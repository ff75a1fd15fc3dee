import {
  buildAgentsQuestion,
  buildConsentQuestion,
  buildTraceQuestion,
  computeAgentsFingerprint,
  computeFingerprint,
  hasConsent,
  type Question,
} from "../connections/consent";
import { isOwnScope, type Profile } from "../connections/profile";
import { Listeners } from "../core/collections/listeners";
import type { Connection, Field } from "../core/contract/system";
import { Failure } from "../core/failure";
import { advise, text, verbatim } from "../core/text";
import { findSystem } from "../systems/index";
import type { ConsentHost } from "./host";

const systemFields = ({ system }: Connection): readonly Field[] => findSystem(system)?.fields ?? [];

const fingerprintTrace = (connection: Connection): string =>
  `trace ${computeFingerprint(connection, systemFields(connection))}`;

const fingerprintAgents = (profile: Profile): string =>
  computeAgentsFingerprint(
    profile,
    profile.connections.map((one) => computeFingerprint(one, systemFields(one))),
  );

/**
 * The user's permission for connections from the settings of a workspace or a remote machine, which somebody else may
 * have written. It is requested once for each connection, and again whenever the connection changes.
 */
export class Consent {
  private readonly listeners = new Listeners<[connection: Connection]>();
  /** Adds a listener for newly allowed connections, and returns a function that removes it. */
  readonly onDidAllow = this.listeners.add;
  /** The fingerprints whose prompt is open. */
  private readonly asking = new Set<string>();
  /**
   * The fingerprints of the `allowTrace` fields that the user was asked about, so that a refusal lasts until a reload.
   */
  private readonly askedTraces = new Set<string>();

  /** @param setsAllowTrace Tells whether a connection's settings have `"allowTrace": true`. */
  constructor(
    private readonly host: ConsentHost | undefined,
    private readonly setsAllowTrace: (connection: Connection) => boolean,
  ) {}

  /** Throws a failure "forbidden" if the connection is not allowed yet, and asks without waiting for the answer. */
  assertAllowed(connection: Connection): void {
    if (this.isAllowed(connection)) return;
    void this.ask(connection);
    throw new Failure({
      code: "forbidden",
      what: text(
        "{0} comes from the settings of this workspace or machine, and you have not allowed it to connect.",
        verbatim(`${connection.profile.name} › ${connection.name}`),
      ),
      fix: this.host
        ? advise(text("Answer the prompt, or refresh to be asked again."), {
            outside: "Copy the profile to the file that --profiles names.",
            agent: "Ask the user to answer the prompt in the editor, then try again.",
          })
        : text("Copy the profile to your user settings."),
    });
  }

  /** Asks if the connection is not allowed yet, and waits for the answer. */
  async request(connection: Connection): Promise<boolean> {
    if (!this.isAllowed(connection)) await this.ask(connection);
    return this.isAllowed(connection);
  }

  async allow(connection: Connection): Promise<void> {
    if (!this.host || this.isAllowed(connection)) return;
    await this.host.store([...this.allowed(), computeFingerprint(connection, systemFields(connection))]);
    this.listeners.fire(connection);
  }

  isAllowed(connection: Connection): boolean {
    return !connection.foreign || hasConsent(this.allowed(), connection, systemFields(connection));
  }

  /** Whether a connection's `allowTrace` is in effect. In untrusted settings, it needs consent of its own. */
  allowsTrace(connection: Connection): boolean {
    return this.setsAllowTrace(connection) && this.hasTraceConsent(connection);
  }

  /** Asks about an `allowTrace` that was added after the connection was allowed. Does not wait for the answer. */
  askAboutTrace(connection: Connection): void {
    if (!this.setsAllowTrace(connection) || this.hasTraceConsent(connection) || !this.isAllowed(connection)) return;
    const fingerprint = fingerprintTrace(connection);
    if (this.askedTraces.has(fingerprint)) return;
    this.askedTraces.add(fingerprint);
    void this.prompt(fingerprint, buildTraceQuestion(connection), () => this.allowTrace(connection));
  }

  async allowTrace(connection: Connection): Promise<void> {
    if (!this.hasTraceConsent(connection)) await this.host?.store([...this.allowed(), fingerprintTrace(connection)]);
  }

  private hasTraceConsent(connection: Connection): boolean {
    return !connection.foreign || this.allowed().includes(fingerprintTrace(connection));
  }

  /**
   * Works like `assertAllowed`, for a profile's `agents`. That needs consent of its own: otherwise a commit could
   * expose a connection that the user has allowed for their own use, or remove a masked field.
   */
  assertAgentsAllowed(profile: Profile): void {
    if (this.allowsAgents(profile)) return;
    void this.prompt(fingerprintAgents(profile), buildAgentsQuestion(profile), () => this.allowAgents(profile));
    throw new Failure({
      code: "forbidden",
      what: text(
        "{0} comes from the settings of this workspace or machine, and the user has not allowed agents to read it.",
        verbatim(profile.name),
      ),
      fix: text("Ask the user to answer the prompt in the editor, then call again."),
    });
  }

  async allowAgents(profile: Profile): Promise<void> {
    if (!this.allowsAgents(profile)) await this.host?.store([...this.allowed(), fingerprintAgents(profile)]);
  }

  private allowsAgents(profile: Profile): boolean {
    return isOwnScope(profile.origin) || this.allowed().includes(fingerprintAgents(profile));
  }

  private allowed(): readonly string[] {
    const stored = this.host?.load();
    return Array.isArray(stored) ? stored.filter((one) => typeof one === "string") : [];
  }

  private async ask(connection: Connection): Promise<void> {
    const system = findSystem(connection.system);
    const fingerprint = computeFingerprint(connection, systemFields(connection));
    if (!system) return;
    // The answer covers only what the question has shown, even if the settings change while it is open.
    const allowTrace = this.setsAllowTrace(connection);
    await this.prompt(fingerprint, buildConsentQuestion(connection, system, allowTrace), async () => {
      if (allowTrace) await this.allowTrace(connection);
      await this.allow(connection);
    });
  }

  private async prompt(fingerprint: string, question: Question, allow: () => Promise<void>): Promise<void> {
    if (!this.host || this.asking.has(fingerprint)) return;
    this.asking.add(fingerprint);
    try {
      if (await this.host.ask(question)) await allow();
    } finally {
      this.asking.delete(fingerprint);
    }
  }
}
