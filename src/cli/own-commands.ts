// The commands of the systems' own tools that carry out the advice of `lag`, since the command line only imports.
import type { ApiGroupLag, ApiLag } from "../api";
import { segmentText } from "../core/address";
import type { Connection } from "../core/contract/system";
import { formatShellCommand } from "../core/input/shell-words";
import { inEnglish } from "../core/text";
import { CLAIM_ADVICE, LOOP_ADVICE, SKIP_ADVICE } from "../features/lag/advice";
import { findSystem } from "../systems/index";
import { formatHostPort } from "../systems/kit/fields";

export interface OwnCommand {
  /** Completes "To …:". */
  readonly purpose: string;
  readonly line: string;
}

/** A consumer that has not read for this long is probably dead. */
const DEAD_AFTER_MS = 60_000;

function formatCommand(purpose: string, words: readonly (string | undefined)[]): readonly OwnCommand[] {
  const line = words.every((word) => word !== undefined) ? formatShellCommand(words) : undefined;
  return line ? [{ purpose, line }] : [];
}

const listServers = ({ system, values }: Connection) => findSystem(system)?.servers?.(values) ?? [];

/** A login is left to the user, so that no password gets into a terminal or a CI log. */
function callRedis(connection: Connection, database: string): readonly (string | undefined)[] {
  const [server] = listServers(connection);
  return ["redis-cli", "-h", server?.host, "-p", `${server?.port}`, "-n", database];
}

function skipRecord(connection: Connection, { group, verdict }: ApiGroupLag): readonly OwnCommand[] {
  const { topic, partition, committed } = verdict.inputs;
  const advisesSkip = [SKIP_ADVICE, LOOP_ADVICE].some((advice) => inEnglish(advice) === verdict.cause?.fix);
  if (!advisesSkip || typeof committed !== "string") return [];
  return formatCommand(`skip ${topic}/${partition}@${committed}, stop the consumers of the group and run`, [
    "kafka-consumer-groups.sh",
    ...["--bootstrap-server", listServers(connection).map(formatHostPort).join(",")],
    // In this form, a name that begins with a dash is no option.
    ...(group.startsWith("-") ? [`--group=${group}`] : ["--group", group]),
    ...(`${topic}`.startsWith("-") ? [`--topic=${topic}:${partition}`] : ["--topic", `${topic}:${partition}`]),
    ...["--reset-offsets", "--to-offset", `${BigInt(committed) + 1n}`, "--execute"],
  ]);
}

function claimEntries(connection: Connection, { group, verdict, stream }: ApiGroupLag): readonly OwnCommand[] {
  if (!stream || verdict.advice !== inEnglish(CLAIM_ADVICE)) return [];
  const [database = "", key = "", name = ""] = group.split("/");
  const running = stream.consumers?.find(({ idleMs }) => idleMs < DEAD_AFTER_MS)?.name;
  const purpose = running ? "claim the entries" : "claim the entries, put the name of a running consumer for CONSUMER";
  return formatCommand(purpose, [
    ...callRedis(connection, database),
    ...["XAUTOCLAIM", segmentText(key), segmentText(name), running ?? "CONSUMER", `${DEAD_AFTER_MS}`, "0"],
  ]);
}

/** The commands that carry out the advice of `lag`. */
export const listLagCommands = (connection: Connection, { groups }: ApiLag): readonly OwnCommand[] =>
  groups
    .filter(({ verdict }) => !verdict.ignored)
    .flatMap((group) => [...skipRecord(connection, group), ...claimEntries(connection, group)]);
