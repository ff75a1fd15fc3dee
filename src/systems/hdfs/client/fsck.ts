// The NameNode's page /fsck, which is the only way to list open files over HTTP. It changes no access time.
import { Failure } from "../../../core/failure";
import { withoutSecrets } from "../../../core/secrets/known-secrets";
import { type Text, text, verbatim } from "../../../core/text";
import { serverWords } from "../../kit/network-failure";
import type { Call } from "./call";
import type { Client, Params } from "./client";
import { joinPath, type Path, showPath } from "./path";
import { readAll } from "./transport";

/** The report also has a line for each block that lacks a replica. */
const MAX_REPORT_BYTES = 32 * 1024 * 1024;
/** Enough characters for the figures after a path, which Hadoop 2 writes without the replication. */
const MAX_FIGURES_LENGTH = 200;
const OPEN_MARK = "OPENFORWRITE: ";
const FIGURES = / \d+ bytes, (?:[a-z-]+: [^ ]+, )?\d+ block\(s\), $/;

/** The paths of the files that are open for writing, relative to a directory. */
export async function findOpenPaths(client: Client, directory: Path, call: Call): Promise<readonly string[]> {
  // This finds the active NameNode. A standby would respond to /fsck with status 200.
  await client.status(directory, call);
  return parseOpenPaths(await readReport(client, directory, call), directory);
}

/** Whether one file is open for writing. An earlier request must have found the active NameNode. */
export async function isOpenForWriting(client: Client, file: Path, call: Call): Promise<boolean> {
  const report = await readReport(client, file, call);
  assertComplete(report, file);
  return report.includes(OPEN_MARK);
}

async function readReport(client: Client, directory: Path, call: Call): Promise<string> {
  // Hadoop's web server escapes parameters as HTML, so fsck would look for another path.
  const [escaped] = /[&<>"']/.exec(joinPath(directory)) ?? [];
  if (escaped)
    throw new Failure({
      code: "unsupported",
      what: cannotList(directory),
      why: text("Hadoop's fsck does not accept “{0}” in a path.", escaped),
      fix: text("List the open files of a directory above it."),
    });
  const { server } = client;
  const origin = client.namenodes.current;
  const target = (login?: Params) =>
    `${origin.prefix}/fsck?${new URLSearchParams({ ...login, path: joinPath(directory), openforwrite: "1" })}`;
  const request = { operation: "FSCK", method: "GET", origin, role: server.role, target };
  return client.sendWithLogin(request, call, async (message) => {
    if (message.statusCode === 200) return (await readAll(message, MAX_REPORT_BYTES, server)).toString("utf8");
    const failure = await client.explainBadResponse(message, server, "/fsck");
    throw message.statusCode === 404 ? noReport(directory, verbatim("HTTP 404")) : failure;
  });
}

/**
 * Throws a `Failure` unless the check has reached its end. Files may share a line, and a name may contain a line break,
 * so the report is split at colons, which no name in HDFS contains.
 */
export function parseOpenPaths(report: string, directory: Path): readonly string[] {
  const path = joinPath(directory);
  assertComplete(report, directory);
  const prefix = directory.length ? `${path}/` : path;
  return report
    .split(OPEN_MARK)
    .slice(0, -1)
    .map((part) => {
      const [figures] = FIGURES.exec(part.slice(-MAX_FIGURES_LENGTH)) ?? [];
      const before = figures ? part.slice(0, -figures.length) : "";
      const start = before.indexOf(prefix, before.lastIndexOf(":") + 1);
      if (start < 0) throw noReport(directory);
      return before.slice(start + prefix.length);
    });
}

function assertComplete(report: string, directory: Path): void {
  const path = joinPath(directory);
  const failedAt = report.lastIndexOf(`Fsck on path '${path}' FAILED`);
  if (failedAt >= 0) {
    const reason = report.slice(0, failedAt).split(" milliseconds").at(-1)?.trim() ?? "";
    const why = serverWords(withoutSecrets(reason));
    if (!reason.startsWith("Permission denied"))
      throw new Failure({ code: "unknown", what: cannotList(directory), why });
    const fix = text("Choose a directory in which you may read everything.");
    throw new Failure({ code: "denied", what: cannotList(directory), why, fix });
  }
  if (!report.includes(`The filesystem under path '${path}' is `)) throw noReport(directory);
}

const cannotList = (directory: Path): Text => text("The open files in {0} cannot be listed.", showPath(directory));

const noReport = (directory: Path, why: Text = text("The response is not a complete report of fsck.")): Failure =>
  new Failure({
    code: "unsupported",
    what: cannotList(directory),
    why,
    fix: text("This needs the NameNode's page /fsck, which a gateway may not offer."),
  });
