import { type Address, child, shownPath } from "../../../../core/address";
import { shown } from "../../../../core/bytes";
import { isComplete } from "../../../../core/coverage";
import { isSparkCheckpoint } from "../../../../core/frameworks/spark-checkpoint";
import { count, type LocaleContext, plural, size, type Text, text, time } from "../../../../core/text";
import type { Measurement } from "../../../../features/disk-usage/measurement";
import { judgeQuota } from "../../../../features/disk-usage/quota";
import type { DirectorySurvey, Partitions } from "../../../../observer/pages/directory-survey";
import type { Fact, Heading } from "../../../../webview/shared/heading";
import { TableWriter } from "../../frame/table-writer";
import type { DirectorySnapshot } from "./reading";

/** Begins the ID of the action that goes to a directory above. Its depth follows. */
export const GO_UP = "up:";

/** The path and the facts of a directory. Its buttons are in `offers.ts`. */
export function writeHeading(reader: LocaleContext, directory: Address, snapshot?: DirectorySnapshot): Heading {
  const write = new TableWriter(reader);
  const names = ["/", ...child(directory).path.map((name) => shownPath([name]))];
  return {
    name: names.at(-1) ?? "/",
    parents: names.slice(0, -1).map((label, depth) => ({ id: GO_UP + depth, label })),
    icon: "folder",
    badge: snapshot && writeBadge(snapshot, write),
    facts: snapshot ? listFacts(snapshot, write) : [],
  };
}

function writeBadge({ measurement, root, log, survey }: DirectorySnapshot, write: TableWriter): string | undefined {
  const name = root?.value?.format.name;
  if (name === undefined && isSparkCheckpoint(measurement.rows)) return write.say(text("Spark Checkpoint"));
  const version = log?.value?.commit?.version;
  if (name === undefined || version === undefined) return name ?? survey?.value?.format;
  const isSink = name === "Spark Structured Streaming";
  return write.say(isSink ? text("{0}, batch {1}", name, version) : text("{0}, version {1}", name, version));
}

function listFacts({ measurement, survey, log, quotas }: DirectorySnapshot, write: TableWriter): readonly Fact[] {
  const { partitions, written } = survey?.value ?? {};
  const { commit, partitionColumns = [] } = log?.value ?? {};
  const consumed = text("{0} with replicas", bound(measurement, size(measurement.totals.consumed)));
  const hasTotals = measurement.totals.files > 0n || isComplete(measurement.coverage);
  return [
    hasTotals && write.fact(describeTotals(measurement), { title: consumed }),
    partitions
      ? writePartitions(partitions, write)
      : partitionColumns.length > 0 && write.fact(text("Partitioned by {0}", partitionColumns.join(", "))),
    commit?.at === undefined ? written && writeAge(written, write) : writeCommit(commit.at, commit.operation, write),
    ...(quotas?.value ?? [])
      .map(judgeQuota)
      .map(({ summary, explanation, severity }) => write.fact(summary, { title: explanation, tone: severity })),
    survey?.value && writeUnfinished(survey.value, write),
  ].filter((fact) => typeof fact === "object");
}

const bound = ({ coverage }: Measurement, figure: Text): Text =>
  isComplete(coverage) ? figure : text("≥ {0}", figure);

export function describeTotals(measurement: Measurement): Text {
  const { bytes, files } = measurement.totals;
  const [all, number] = [bound(measurement, size(bytes)), bound(measurement, count(files))];
  return files === 1n ? text("{0} in {1} file", all, number) : text("{0} in {1} files", all, number);
}

function writePartitions(partitions: Partitions, write: TableWriter): Fact {
  const value = write.say(count(partitions.count));
  return { text: write.say(describePartitions(partitions)).replace(value, "{0}"), value };
}

function describePartitions({ count: number, columns: [column = "", ...inner], first, last = "" }: Partitions): Text {
  const all = plural(number, "1 partition by {1}", "{0} partitions by {1}", shown(column));
  const range =
    first === last ? text("{0}, {1}", all, shown(last)) : text("{0}, {1} to {2}", all, shown(first ?? ""), shown(last));
  const outer = first === undefined ? all : range;
  return inner.length ? text("{0}, then by {1}", outer, shown(inner.join(", "))) : outer;
}

const writeAge = ({ at, isLowerBound }: NonNullable<DirectorySurvey["written"]>, write: TableWriter): Fact =>
  write.fact(isLowerBound ? text("Last written {0} ago or later") : text("Last written {0} ago"), {
    value: { since: at },
    title: isLowerBound ? text("Only the newest subdirectories were listed.") : time(at),
  });

function writeCommit(at: number, operation: string | undefined, write: TableWriter): Fact {
  const fact = write.fact(text("Last commit {0} ago"), { value: { since: at }, title: time(at) });
  return operation ? { ...fact, text: `${fact.text} (${operation})` } : fact;
}

/** A job in an unrelated subdirectory is noted only on its row. */
function writeUnfinished({ unfinished, partitions }: DirectorySurvey, write: TableWriter): Fact | undefined {
  const [inPartition] = partitions ? unfinished.values() : [];
  const title = unfinished.get("") ?? inPartition;
  return title && write.fact(text("A job has not finished"), { tone: "warning", title });
}
