import { isRecord } from "../../../core/collections/is-record";
import { toSinkGroup } from "../../../core/frameworks/consumer-groups";
import { findRootCause } from "../../../core/frameworks/stack-traces";
import { type ConnectorConfig, ConnectorSecrets } from "./secrets";

/** The state of a task, or of the connector's own instance. */
export interface UnitStatus {
  /** Absent for the connector's own instance. */
  readonly task?: number;
  readonly state: string;
  readonly worker?: string;
  readonly cause?: string;
  readonly trace?: string;
}

/** A connector without its secrets. */
export interface Connector {
  readonly name: string;
  /** `sink` or `source` */
  readonly type?: string;
  /** FAILED if any task has failed, although Connect then calls the connector RUNNING. */
  readonly state: string;
  /** false: Connect has no status for it, so its state and its tasks are unknown */
  readonly hasStatus: boolean;
  readonly instance: UnitStatus;
  readonly tasks: readonly UnitStatus[];
  readonly failed: readonly UnitStatus[];
  /** The consumer group of a sink. */
  readonly group?: string;
  /** Masks on demand, since lists and polls do not need it. */
  readConfig(): ConnectorConfig;
}

const toRecord = (value: unknown) => (isRecord(value) ? value : {});
const toWord = (value: unknown) => (typeof value === "string" && value ? value : undefined);

/** Reads an entry of `GET /connectors?expand=…`; undefined if it is something else. */
export function parseConnector(name: string, entry: unknown): Connector | undefined {
  const { status: given, info } = toRecord(entry);
  const hasStatus = given !== undefined;
  if (!hasStatus && !isRecord(info)) return undefined;
  const status = hasStatus ? given : { tasks: [] };
  const settings = toRecord(info).config;
  if (!isRecord(status) || !Array.isArray(status.tasks)) return undefined;
  const listSecrets = () => new ConnectorSecrets(parseConfig(settings));
  let secrets: ConnectorSecrets | undefined;
  const parseUnit = (unit: unknown): UnitStatus => {
    const { id, state, worker_id, trace: raw } = toRecord(unit);
    const known = {
      task: typeof id === "number" ? id : undefined,
      state: toWord(state) ?? "UNKNOWN",
      worker: toWord(worker_id),
    };
    // Without the configuration, the secrets in a trace are not known.
    if (typeof raw !== "string" || !raw || !isRecord(settings)) return known;
    secrets ??= listSecrets();
    const trace = secrets.mask(raw);
    return { ...known, cause: findRootCause(trace), trace };
  };
  const instance = parseUnit(status.connector);
  const tasks = status.tasks.map(parseUnit).sort((one, other) => (one.task ?? 0) - (other.task ?? 0));
  if (tasks.some(({ task }) => task === undefined)) return undefined;
  const failed = [instance, ...tasks].filter(({ state }) => state === "FAILED");
  const type = toWord(status.type) ?? toWord(toRecord(info).type);
  const group = toWord(toRecord(settings)["consumer.override.group.id"])?.trim() ?? toSinkGroup(name);
  return {
    name,
    type,
    state: failed.length ? "FAILED" : instance.state,
    hasStatus,
    instance,
    tasks,
    failed,
    // A worker that lacks the plugin reports the type "unknown".
    group: type === "source" ? undefined : group,
    readConfig: () => listSecrets().maskConfig(),
  };
}

const parseConfig = (settings: unknown): ConnectorConfig =>
  Object.fromEntries(
    Object.entries(toRecord(settings))
      .sort(([one], [other]) => (one < other ? -1 : 1))
      .map(([name, value]) => [name, typeof value === "object" ? null : String(value)]),
  );
