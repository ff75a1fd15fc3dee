// @needs hdfs @gate

import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, join } from "node:path";
import { promisify } from "node:util";
import { LIBS } from "../../../../../dev/servers/folders";
import { hadoopJars } from "../../../../../dev/servers/hdfs";
import { SUPERUSER } from "../../../../../dev/servers/hdfs-configuration";
import { compileJava, countedJava } from "../../../../../dev/servers/java";
import { fetchLibrary, QUICK_JVM } from "../../../../../dev/servers/maven";
import { freePort } from "../../../../../dev/servers/process";
import { servers } from "../../../../../dev/servers/shared";
import { dfsOf } from "../../../../../dev/servers/toolbox/toolbox";
import { child, root } from "../../../../../src/core/address";
import { fileOutput } from "../../../../../src/features/changes/checks/failed-work/file-output";
import type { FileChange } from "../../../../../src/features/changes/file-change";
import type { JudgedReport } from "../../../../../src/features/changes/judge";
import type { PlaceMark } from "../../../../../src/features/changes/marks/place-mark";
import { findUnfinishedOutput } from "../../../../../src/features/changes/rules/failed-work/unfinished-output";
import { getChangesHost } from "../../../../../src/observer/changes/changes-host";
import { takeMark } from "../../../../../src/observer/changes/take-mark";
import { createObserver, type Observer } from "../../../../../src/observer/observer";
import { testHost } from "../../../../observer/test-host";
import { NEVER, say } from "../../../../support/session";
import { Files } from "../../../../systems/hdfs/files";
import { finish, toSentences } from "../../rules/sample-changes";

const TOP = "failed-work.servers";
const COMMITTER = {
  name: "hadoop-mapreduce-3.4.3",
  artifacts: ["org.apache.hadoop:hadoop-mapreduce-client-core:3.4.3"],
  bare: true,
} as const;
const { hdfs } = servers();
const files = new Files(hdfs);
const toPath = (name: string) => [TOP, ...name.split("/")];
const write = (name: string, content = "0,Bo\n") => files.write(toPath(name), Buffer.from(content));
const listFindings = ({ findings }: JudgedReport) =>
  findings.map(({ rule, subject }) => `${rule} ${subject.slice(TOP.length + 2)}`).sort();
const listTexts = (changes: readonly FileChange[]) =>
  Object.fromEntries(changes.map(({ address, text }) => [address.path.at(-1), text]));

async function runJobs(): Promise<void> {
  const jars = [await hadoopJars(LIBS), await fetchLibrary(LIBS, COMMITTER)];
  const classes = await compileJava(LIBS, { name: "output-jobs", folder: __dirname, jars });
  const classPath = [classes, ...jars.map((folder) => join(folder, "*"))].join(delimiter);
  const options = [...QUICK_JVM, `-DHADOOP_USER_NAME=${SUPERUSER}`, "-cp", classPath];
  await promisify(execFile)(countedJava(), [...options, "OutputJobs", `${hdfs.fs}/${TOP}/jobs`]);
}

async function append(name: string, content: string): Promise<void> {
  const folder = mkdtempSync(join(tmpdir(), "append-"));
  writeFileSync(join(folder, "lines"), content);
  await dfsOf(hdfs, ["-appendToFile", join(folder, "lines"), `/${TOP}/${name}`]).finally(() =>
    rmSync(folder, { recursive: true }),
  );
}

describe("the files of a run in HDFS", () => {
  let observer: Observer;
  const mark = (place: string, isAllowed = false, connection = "hdfs") =>
    takeMark(observer, [child(root("p", connection), TOP, place)], { allowTrace: () => isAllowed }, NEVER);

  before(async () => {
    const direct = { system: "hdfs", url: hdfs.url, user: "marker" };
    const closed = `127.0.0.1:${await freePort()}`;
    const connections = [direct, { ...direct, name: "outside", hostMap: { localhost: closed, "127.0.0.1": closed } }];
    observer = createObserver(
      testHost({
        sources: (setting) => (setting === "profiles" ? [{ origin: "user", value: [{ name: "p", connections }] }] : []),
      }),
    );
  });

  after(async () => {
    await observer.dispose();
    await files.remove(TOP);
  });

  it("are unfinished where Hadoop's committer or client has stopped halfway", async () => {
    for (const table of ["table", "daily/day=1", "correct/table", "correct/daily/day=1"])
      await Promise.all([write(`jobs/${table}/part-0.csv`), write(`jobs/${table}/_SUCCESS`, "")]);
    const taken = await mark("jobs");
    await runJobs();
    assert.deepEqual(listFindings(await taken.compare({ isPaused: true }, NEVER)), []);
    const { findings } = await taken.compare({}, NEVER);
    assert.ok(findings.every(({ rule }) => rule === "unfinished-output"));
    assert.deepEqual(
      toSentences(findings)
        .map((one) => one.replace(`/${TOP}/jobs`, ""))
        .sort(),
      [
        "/daily/day=2 has new files but no _SUCCESS, unlike 1 of its siblings.",
        "The output in /setup is unfinished: _temporary was neither renamed nor removed.",
        "The output in /table is unfinished: _temporary remains, and the earlier _SUCCESS is gone.",
        "The run left /buffered/report.csv empty, as when a writer is not flushed or closed.",
        "The writer has not closed /open/events.log, so readers may miss data.",
      ],
    );

    const later = await mark("jobs");
    await write("jobs/daily/day=2/_SUCCESS", "");
    await files.remove(...toPath("jobs/setup"));
    const { previous } = await later.compare({}, NEVER);
    assert.deepEqual(previous.map(({ subject, status }) => `${subject.split("/")[3]} ${status}`).sort(), [
      "buffered stillThere",
      "daily gone",
      "open stillThere",
      "setup gone",
      "table stillThere",
    ]);
  });

  it("are not unfinished if their writer renames or fills them just after the comparison", async () => {
    const draft = "live/commits/.4.0b0e6f4e-5a0c-4b5e-9d55-3f1c2a7d8e90.tmp";
    const taken = await mark("live");
    await Promise.all([write(draft), write("live/out/report.parquet", "")]);
    const { changes } = await taken.compare({ isPaused: true }, NEVER);
    const place = { address: child(root("p", "hdfs"), TOP, "live"), listMarked: () => [] };
    assert.equal(finish(findUnfinishedOutput(changes, [], 2)).length, 2);
    await dfsOf(hdfs, ["-mv", `/${TOP}/${draft}`, `/${TOP}/live/commits/4`]);
    await append("live/out/report.parquet", "PAR1");
    const check = await fileOutput.start(getChangesHost(observer), place as unknown as PlaceMark, NEVER);
    assert.deepEqual((await check({ changes, isPaused: false, signal: NEVER })).findings, []);
  });

  it("show their lines only if a trace is allowed and a DataNode can be reached", async () => {
    const ledger = "P-8,5\nP-9,7\nP-10,2\n";
    const contents = { "ledger.csv": ledger, log: "a\n", large: "a\n".repeat(40_000), gone: "é\n", binary: "\0" };
    await Promise.all(Object.entries(contents).map(([name, content]) => write(`text/${name}`, content)));
    await files.set("SETTIMES", toPath("text/log"), { accesstime: "1000000000000" });
    const refused = await mark("text");
    assert.match(await dfsOf(hdfs, ["-stat", "%X", `/${TOP}/text/log`]), /^1000000000000\s*$/);
    const [allowed, outside] = [await mark("text", true), await mark("text", true, "outside")];

    await Promise.all([write("text/ledger.csv", "P-11,3\n"), write("text/binary", "\0\0"), write("text/new", "n")]);
    await files.remove(...toPath("text/gone"));
    for (const name of ["log", "large"]) await append(`text/${name}`, "b\n");
    const report = await allowed.compare({}, NEVER);
    assert.deepEqual(listTexts(report.changes), {
      "ledger.csv": { before: ledger, after: "P-11,3\n" },
      log: { before: "a\n", after: "a\nb\n", appended: "b\n" },
      large: { appended: "b\n" },
      gone: { before: "é\n" },
      new: { after: "n" },
      binary: undefined,
    });
    assert.deepEqual(listFindings(report), ["overwritten-file text/ledger.csv"]);
    for (const other of [refused, outside]) {
      const { changes, coverage } = await other.compare({}, NEVER);
      assert.deepEqual([Object.values(listTexts(changes)), coverage.gaps.length], [Array(6).fill(undefined), 1]);
      assert.ok(changes.some(({ note }) => note && say(note) === "Replaced, and shrank by 12 B"));
    }
    assert.ok(observer.connections().every((one) => observer.state(one).state === "connected"));
  });
});
