import type { PreparedTest } from "../connections/connection-test/run-test";
import type { Container } from "../connections/containers/container";
import type { Containers } from "../connections/containers/containers";
import { Reconnector } from "../connections/reconnector";
import { connectionKey, type SessionHost, SessionPool } from "../connections/session-pool";
import { type Address, connectionAddress } from "../core/address";
import type { SchemaRegistry, ValueDecoder } from "../core/contract/decoding";
import type { Disclosure } from "../core/contract/disclosure";
import type { CodeNames } from "../core/contract/names";
import type { SearchRequest, SearchStep } from "../core/contract/search";
import type { Connection, Node, Page, PageRequest, System } from "../core/contract/system";
import { errorMessage } from "../core/failure";
import { withoutSecrets } from "../core/secrets/known-secrets";
import { isUnexpected, noteUnexpected, onUnexpectedError } from "../core/unexpected-errors";
import { systems as allSystems } from "../systems/index";
import { Consent } from "./consent";
import type { Monitors } from "./create-monitors";
import { RuledDecoder } from "./decoding/ruled-decoder";
import type { ObserverHost } from "./host";
import { KnownNames } from "./known-names";
import { localFileSystem } from "./local-files/system";
import { Profiles } from "./profiles";
import { Programs } from "./programs/programs";
import { Sessions } from "./sessions";

/** Creates an observer with the host's profiles. It connects to nothing until the first call. */
export const createObserver = (host: ObserverHost, systems: readonly System[] = allSystems): Observer =>
  new Observer(host, systems);

/**
 * The product without a front end: profiles, decoding rules, consent, sessions and monitors. Its methods take an
 * `Address` and return `Text`, which the views translate. Programs use it through the table in `operations/`.
 */
export class Observer extends Sessions {
  readonly profiles: Profiles;
  readonly consent: Consent;
  readonly programs: Programs;
  readonly knownNames: KnownNames = new KnownNames(this);
  readonly reconnector: Reconnector = new Reconnector(this.pool, undefined, (one) =>
    this.logDebug(one, "trying again"),
  );
  /** True once `dispose` has been called. */
  isClosed = false;
  private readonly sessionHost: SessionHost;
  private readonly stopLogging: () => void;
  private loadedMonitors: Promise<Monitors> | undefined;
  private loadedContainers: Promise<Containers> | undefined;

  constructor(
    private readonly host: ObserverHost,
    private readonly systems: readonly System[],
  ) {
    const consent = new Consent(host.consent, ({ profile, name }) =>
      Boolean(this.profiles.byId(profile.id)?.allowTrace?.includes(name)),
    );
    const sessionHost: SessionHost = {
      ...createSessionHost(host, consent, (profile, registry) => this.createDecoder(profile, registry)),
      isProduction: ({ profile }) => this.profiles.byId(profile.id)?.production === true,
      findComposeFile: host.findComposeFile,
      containerRoutes: host.containers && {
        ...host.containers,
        timeout: () => host.timeout(),
        loadContainers: () => this.containers(),
      },
      rememberLock: (lock) => void this.monitors().then(({ locks }) => locks.memories.addOpened(lock)),
    };
    super(new SessionPool(host.hasLocalFiles ? [...systems, localFileSystem] : systems, sessionHost));
    this.consent = consent;
    this.sessionHost = sessionHost;
    this.profiles = new Profiles(host, systems, this.pool);
    this.programs = new Programs({
      store: host.programRuns,
      mayList: () => host.setting<boolean>("programs", "listProcesses", true),
      listServers: async (connection) => (await this.pool.access(connection)).dialer.listPeers(),
      listTerminals: host.listTerminals,
      engine: host.containers && {
        loadEngine: async () => (await this.containers()).engine,
        findServer: (connection, signal) => this.findContainer(connection, signal),
        identifyServer: (connection) => this.pool.historyKey(connection),
      },
      log: (line) => host.log(line, "info"),
    });
    this.stopLogging = onUnexpectedError((entry) => host.log(entry, "error"));
    this.pool.onDidChange((connection) => {
      const state = this.pool.state(connection);
      this.logDebug(connection, state.state === "failed" ? `failed (${state.failure.code})` : state.state);
    });
  }

  private logDebug(connection: Connection, line: string): void {
    this.host.log(`${connectionKey(connectionAddress(connection))}: ${line}`, "debug");
  }

  /** How the last request to the container engine has ended, in the words of a problem report. It asks no engine. */
  async describeEngine(): Promise<string> {
    if (!this.usesEngine()) return "turned off, or the workspace is not trusted";
    return (await this.loadedContainers)?.engine.outcome ?? "not used yet";
  }

  private usesEngine(): boolean {
    return this.host.containers?.isTrusted() === true && this.host.setting<boolean>("containers", "enabled", true);
  }

  async hasStoredSecret(system: System, connection: Connection, field: string): Promise<boolean> {
    return Boolean(await this.host.storedSecret?.(system, connection, field).catch(() => undefined));
  }

  override children(address: Address, request: PageRequest, signal: AbortSignal): Promise<Page> {
    const call = super.children(address, request, signal);
    return this.knownNames.record(address, call, (names, page) => names.addPage(request, page));
  }

  override find(address: Address, signal: AbortSignal): Promise<Node | undefined> {
    return this.knownNames.record(address, super.find(address, signal), (names, node) => names.addFound(node));
  }

  override searchStep(address: Address, request: SearchRequest, signal: AbortSignal): Promise<SearchStep> {
    const isAllowed = request.allowTrace === undefined && this.allowsTrace(address);
    const call = super.searchStep(address, isAllowed ? { ...request, allowTrace: true } : request, signal);
    return this.knownNames.record(address, call, (names, { hits }) => names.addAddresses(hits));
  }

  /** Whether the connection has an `allowTrace` that is in effect, so that nobody needs to be asked. */
  allowsTrace(address: Address): boolean {
    const connection = this.connection(address);
    return connection !== undefined && this.consent.allowsTrace(connection);
  }

  /**
   * Whether a program's call may leave a trace: its own option wins over the connection's field. If that field still
   * lacks consent, the user is asked for the next call.
   */
  decideTrace(address: Address, option: boolean | undefined): boolean {
    const connection = this.connection(address);
    if (connection && option === undefined) this.consent.askAboutTrace(connection);
    return option ?? this.allowsTrace(address);
  }

  /** The raw value of `clusterObserver.findings` in each scope, the most specific last. */
  readFindingSettings(): readonly unknown[] {
    return this.host.sources("findings").map(({ value }) => value);
  }

  get runStore(): ObserverHost["previousRuns"] {
    return this.host.previousRuns;
  }

  get findingStore(): ObserverHost["openFindings"] {
    return this.host.openFindings;
  }

  /** The servers of a connection, as messages name them; undefined if there is no such connection. */
  endpoint(address: Address): string | undefined {
    const connection = this.connection(address);
    return connection && this.systems.find(({ id }) => id === connection.system)?.endpoint(connection.values);
  }

  codeNames(connection: Connection): CodeNames | undefined {
    return this.systems.find(({ id }) => id === connection.system)?.names;
  }

  /**
   * Returns the `System.disclosure` of an address, or undefined if its system declares none or the connection is
   * unknown.
   */
  disclosure(address: Address): Disclosure | undefined {
    const connection = this.connection(address);
    return this.systems.find(({ id }) => id === connection?.system)?.disclosure;
  }

  /** What separates the levels of a connection's names; undefined if they have none. */
  delimiter(connection: Connection): string | undefined {
    const levels = this.codeNames(connection)?.levels;
    if (levels !== "keys") return levels && "/";
    const { delimiter } = connection.values;
    return typeof delimiter === "string" ? delimiter : this.host.setting<string>(connection.system, "delimiter", ":");
  }

  /** The monitors of health, lag and locks. Their code is loaded with the first call. */
  monitors(): Promise<Monitors> {
    const { pool, profiles, consent, host, actions, programs } = this;
    const report = (error: unknown) =>
      isUnexpected(error) ? noteUnexpected(error) : host.log(withoutSecrets(errorMessage(error)), "error");
    this.loadedMonitors ??= import("./create-monitors").then(({ createMonitors }) =>
      createMonitors({ host, pool, profiles, consent, actions, programs, report }),
    );
    return this.loadedMonitors;
  }

  /** The container engine and the relays. Their code is loaded with the first call. */
  containers(): Promise<Containers> {
    const { host } = this;
    const isEnabled = () => this.usesEngine();
    const engineHost = { environment: host.environment, isEnabled, timeout: () => host.timeout() };
    this.loadedContainers ??= import("../connections/containers/containers").then(
      ({ Containers }) => new Containers(engineHost, host.containers?.relays ?? false),
    );
    return this.loadedContainers;
  }

  /** Finds the container of a connection's first server. Resolves with undefined if there is none, or if that is unknown. */
  async findContainer(address: Address, signal: AbortSignal): Promise<Container | undefined> {
    const connection = this.connection(address);
    const [server] =
      (connection && this.systems.find(({ id }) => id === connection.system)?.servers?.(connection.values)) ?? [];
    const find = async () =>
      server && (await this.pool.access(address)).dialer.containers?.findContainer(server, signal);
    return find().catch(() => undefined);
  }

  /** A decoder that follows the current rules of a profile. */
  createDecoder(profile: string, registry?: SchemaRegistry): ValueDecoder {
    return new RuledDecoder(() => this.profiles.rulesFor(profile), this.host.schemaFiles, registry);
  }

  /**
   * Prepares a connection test in a session of its own, which the caller closes.
   * @param connection The connection to test, which need not be saved yet.
   * @param secrets Returns a secret that the user has typed, but that is not stored yet.
   */
  async prepareTest(
    system: System,
    connection: Connection,
    secrets?: (field: string) => string | undefined,
  ): Promise<PreparedTest> {
    const { prepareTest } = await import("../connections/connection-test/run-test");
    return prepareTest(system, connection, this.sessionHost, secrets);
  }

  /** Stops the monitors and closes all sessions. */
  async dispose(): Promise<void> {
    this.isClosed = true;
    this.stopLogging();
    this.reconnector.dispose();
    this.programs.dispose();
    (await this.loadedMonitors)?.dispose();
    await this.pool.dispose();
    (await this.loadedContainers)?.dispose();
  }
}

function createSessionHost(host: ObserverHost, consent: Consent, decoder: SessionHost["decoder"]): SessionHost {
  const { askSsh, editorProxy, usesSystemCertificates, loadKerberos } = host;
  return {
    askSsh,
    editorProxy,
    usesSystemCertificates,
    loadKerberos,
    decoder,
    timeout: () => host.timeout(),
    setting: (system, name, fallback) => host.setting(system, name, fallback),
    log: (line) => host.log(line, "info"),
    assertAllowed: (connection) => consent.assertAllowed(connection),
    allowsTrace: (connection) => consent.allowsTrace(connection),
    async secret(system, connection, field) {
      // A secret in the settings is the value of `${env:NAME}`, and takes precedence over a stored one.
      const fromEnvironment = connection.values[field];
      if (typeof fromEnvironment === "string" && fromEnvironment) return fromEnvironment;
      return host.storedSecret?.(system, connection, field);
    },
  };
}
