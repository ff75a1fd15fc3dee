import { root } from "../../core/address";
import type { Fact } from "../../core/contract/fact";
import type { Server } from "../../core/contract/server";
import type { Connection, Session, System } from "../../core/contract/system";
import { withDeadline } from "../../core/deadline";
import { type FailureCode, isFailure } from "../../core/failure";
import { text, verbatim } from "../../core/text";
import { isLoginSecret, usesKerberos } from "../../systems/kit/connection/relevant-secrets";
import { formatHostPort } from "../../systems/kit/fields";
import type { ConnectionAccess } from "../access";
import { type SessionHost, SessionPool } from "../session-pool";
import { Prerequisites } from "./prerequisites";
import { testServer, tlsHandshake } from "./server-steps";
import { explainFailure, type FieldFix, runStep, type Step, type TestRun } from "./steps";

export interface TestedConnection {
  readonly system: System;
  readonly connection: Connection;
  /** The secret fields that were needed but never entered. A failed login suggests these first. */
  readonly missing?: ReadonlySet<string>;
  /** The milliseconds that each step may take. */
  readonly timeout: number;
  /** The dialer and the credentials that the session uses. */
  access(): Promise<ConnectionAccess>;
  /** Opens the connection if necessary, and runs one call on it. */
  run<T>(signal: AbortSignal, call: (session: Session, signal: AbortSignal) => Promise<T>): Promise<T>;
}

/**
 * Tests a connection step by step: its route, certificate files and secret commands, each server that the profile names
 * (DNS, TCP, TLS), the login and the protocol, the user's rights, and each further server that the system refers to.
 * Stops at the cause. *.
 * @param begun Called before each step.
 */
export async function* runConnectionTest(
  subject: TestedConnection,
  signal: AbortSignal,
  begun: TestRun["begun"] = () => {},
): AsyncGenerator<Step> {
  const { system, connection, timeout } = subject;
  const testRun: TestRun = { ...(await subject.access()), ms: timeout, signal, begun };
  const servers = system.servers?.(connection.values) ?? [];
  let open = servers.length === 0;
  const prerequisites = new Prerequisites(testRun);
  const usable = yield* prerequisites.ofServers(servers);
  if (!open && !usable.length) return;
  if (!(yield* prerequisites.commands(system, connection.values))) return;
  for (const server of usable) {
    const passed = yield* testServer(server, testRun);
    open ||= passed;
  }
  if (!open) return;
  const login = await testLogin(subject, servers, testRun);
  yield login;
  if (login.state === "failed") return;
  yield* rights(subject, testRun);
  yield* testFurtherServers(subject, servers, prerequisites, testRun);
}

async function testLogin(subject: TestedConnection, servers: readonly Server[], testRun: TestRun): Promise<Step> {
  let code: FailureCode = "unknown";
  const step = await runStep(
    { ...testRun, ms: testRun.ms * 2 },
    { id: "login", title: text("Login and protocol") },
    async (signal) => ({ facts: await subject.run(signal, (session, inner) => session.check(inner)) }),
    (error) => {
      if (isFailure(error)) ({ code } = error);
      const { problem, fixes } = explainFailure(error);
      const candidates = [...fixes, ...loginFixes(subject, code), ...hostFixes(servers, code)];
      const isFirst = (fix: FieldFix) => candidates.find(({ field }) => field === fix.field) === fix;
      return { problem, fixes: candidates.filter(isFirst) };
    },
  );
  const [first] = servers;
  if (step.state !== "failed" || !HUNG_UP.includes(code) || !first || first.tls || first.socket) return step;
  return (await speaksTls(first, testRun)) ? withTls(step, first, subject.connection) : step;
}

/** The codes with which a plain-text login may fail at a port that expects TLS. */
const HUNG_UP: readonly FailureCode[] = [
  "closed",
  "timeout",
  "protocol",
  "unreachable",
  "unavailable",
  "tls",
  "unknown",
];

/** The fields of the login that may be wrong. */
function loginFixes({ system, connection, missing }: TestedConnection, code: FailureCode): readonly FieldFix[] {
  if (code !== "authentication" && code !== "denied") return [];
  const { values } = connection;
  if (usesKerberos(values)) return [];
  // A rejected login is most often a mistyped password, while missing rights are those of the user.
  const rank = ({ field }: FieldFix): number => {
    if (code !== "authentication") return 0;
    return missing?.has(field) ? 0 : field === "password" ? 1 : 2;
  };
  const isSetCommand = (name: string) => /^\w+Command$/.test(name) && values[name] !== undefined;
  return system.fields
    .filter(
      (field) => ["user", "sasl"].includes(field.name) || isSetCommand(field.name) || isLoginSecret(field, values),
    )
    .map(({ name }) => ({ field: name }))
    .sort((one, other) => rank(one) - rank(other));
}

/**
 * Suggests the host's field if the failure may come from another kind of server, which stays silent, closes the
 * connection or speaks another protocol.
 */
function hostFixes([server]: readonly Server[], code: FailureCode): readonly FieldFix[] {
  const field = server?.fields.host;
  return field && ["protocol", "closed", "timeout", "tooLarge"].includes(code) ? [{ field }] : [];
}

/** Whether the port expects TLS. Without TLS, such a port stays silent or closes the connection. */
async function speaksTls(server: Server, { ms, signal, dialer }: TestRun): Promise<boolean> {
  try {
    await withDeadline(verbatim(formatHostPort(server)), ms, signal, (inner) =>
      tlsHandshake({ ...server, tls: {} }, dialer, inner),
    );
    return true;
  } catch {
    return false;
  }
}

function withTls(step: Step, server: Server, { values }: Connection): Step {
  const { tls, host } = server.fields;
  const field = tls ?? host ?? "tls";
  // In URLs, the scheme says whether TLS is used: `redis:` or `rediss:`, `http:` or `https:`.
  const suggestion = tls ? true : String(values[field] ?? "").replace(/^(\w+)(?=:\/\/)/, "$1s");
  return {
    ...step,
    problem: {
      what: text("{0} uses TLS, but the profile does not.", formatHostPort(server)),
      why: step.problem?.what,
      fix: text("Turn on TLS in the field “{0}”.", field),
    },
    fixes: [{ field, suggestion }],
  };
}

async function* rights(subject: TestedConnection, testRun: TestRun): AsyncGenerator<Step> {
  if (!(await subject.run(testRun.signal, async (session) => session.rights !== undefined))) return;
  const ask = (session: Session, signal: AbortSignal) => session.rights?.(signal) ?? Promise.resolve([]);
  yield await runStep(
    testRun,
    { id: "rights", title: text("Permissions") },
    async (signal) => ({ facts: await subject.run(signal, ask) }),
    (error) => ({
      problem: explainFailure(error).problem,
      fixes: loginFixes(subject, isFailure(error) ? error.code : "unknown"),
      state: "warning",
    }),
  );
}

/** The number of servers that are tested in parallel, since each silent one takes a whole timeout. */
const MAX_PARALLEL_SERVERS = 8;

const NO_NODES: Fact = { label: text("Nodes"), value: text("no others to test") };

async function* testFurtherServers(
  subject: TestedConnection,
  servers: readonly Server[],
  prerequisites: Prerequisites,
  testRun: TestRun,
): AsyncGenerator<Step> {
  const known = new Set(servers.map(formatHostPort));
  let unknown: readonly Server[] = [];
  const ask = (session: Session, signal: AbortSignal) => session.servers?.(signal) ?? Promise.resolve([]);
  const asked = await runStep(testRun, { id: "nodes", title: text("Other nodes") }, async (signal) => {
    const further = await subject.run(signal, ask);
    unknown = further.filter((server) => !known.has(formatHostPort(server)));
    if (unknown.length === 0) return { facts: [NO_NODES], state: "skipped" };
    return {
      facts: unknown.map((server) => ({
        label: server.role,
        value: verbatim(server.announced ?? formatHostPort(server)),
      })),
    };
  });
  yield asked;
  const usable = yield* prerequisites.ofServers(unknown);
  for (let at = 0; at < usable.length; at += MAX_PARALLEL_SERVERS) {
    const examined = usable.slice(at, at + MAX_PARALLEL_SERVERS).map((server) => all(testServer(server, testRun)));
    for (const steps of await Promise.all(examined)) yield* steps;
  }
}

async function all(steps: AsyncGenerator<Step>): Promise<readonly Step[]> {
  const taken: Step[] = [];
  for await (const step of steps) taken.push(step);
  return taken;
}

export interface PreparedTest extends TestedConnection {
  close(): Promise<void>;
}

/**
 * Prepares a separate session for a test, so that no other is disturbed. The caller closes it. Throws "forbidden" if
 * the connection comes from untrusted settings and the user has not allowed it.
 * @param connection The connection to test, which need not be saved yet.
 * @param secrets Returns a secret that the user has typed, but that is not stored yet.
 */
export function prepareTest(
  system: System,
  connection: Connection,
  host: SessionHost,
  secrets: (field: string) => string | undefined = () => undefined,
): PreparedTest {
  // Before the first connection: even a DNS query tells a stranger something.
  host.assertAllowed(connection);
  const missing = new Set<string>();
  const findSecret: SessionHost["secret"] = async (owner, target, field) => {
    const secret = secrets(field) ?? (await host.secret(owner, target, field));
    if (!secret) missing.add(field);
    return secret;
  };
  const pool = new SessionPool([system], { ...host, secret: findSecret });
  pool.configure([connection]);
  const address = root(connection.profile.id, connection.name);
  return {
    system,
    connection,
    missing,
    timeout: host.timeout(),
    access: () => pool.access(address),
    run: (signal, call) => pool.run(address, signal, call),
    close: () => pool.dispose(),
  };
}
