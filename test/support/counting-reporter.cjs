// Prints each failure at once and a line for each finished file, and writes the results for the runner.
const { appendFileSync, writeFileSync } = require("node:fs");
const { join, relative, sep } = require("node:path");
const Mocha = require("mocha");
const { CpuMeter } = require("./runner/cpu-meter.cjs");

const { EVENT_HOOK_BEGIN, EVENT_SUITE_END, EVENT_TEST_PASS, EVENT_TEST_PENDING, EVENT_TEST_FAIL, EVENT_RUN_END } =
  Mocha.Runner.constants;
const { Base } = Mocha.reporters;
const REPOSITORY = join(__dirname, "..", "..");
/** milliseconds that the process may take to end after the last test */
const GRACE = 30_000;
const { CLUSTER_OBSERVER_TEST_NAME_NODE: namesNode, CLUSTER_OBSERVER_ENGINE_NAME: engine } = process.env;
/** Tells the runs of one file apart, as `resultName` does. */
const VARIANT = namesNode ? ` on Node ${process.versions.node}` : engine ? ` on ${engine}` : "";
/** Absent in the extension host, which runs bundles. */
const loader = require.cache[join(__dirname, "runner", "load-compiled.cjs")]?.exports;
const MAX_LINES = 16;
const MAX_LINE_LENGTH = 300;

/** Ends a process that a forgotten socket or timer keeps alive. Without one, it ends before this. */
function endSoon(fail) {
  const end = () => {
    const message = `Something still runs after the tests: ${process.getActiveResourcesInfo().join(", ")}`;
    console.error(message);
    fail(message);
    process.exit(1);
  };
  setTimeout(end, GRACE).unref();
}

/** The file of a suite, test or hook: that of its outermost suite, since helpers may define tests. */
function fileOf(runnable) {
  let outermost = runnable;
  while (outermost.parent && !outermost.parent.root) outermost = outermost.parent;
  return outermost.file ? relative(REPOSITORY, outermost.file).replaceAll(sep, "/") : "tests";
}

/** The start of a message. A first line often only announces the cause: a server's log, a diff, a missing element. */
function excerpt(error) {
  const lines = String(error?.message ?? error).split("\n");
  const kept = lines.filter((line) => line.trim()).slice(0, MAX_LINES);
  return kept.map((line) => line.slice(0, MAX_LINE_LENGTH)).join("\n    ");
}

/** Records a file for `npm run test:all` at once, since the runner may be killed. runner/progress.ts reads the lines. */
function recordProgress(file, result) {
  const progress = process.env.CLUSTER_OBSERVER_TEST_PROGRESS;
  try {
    if (progress) appendFileSync(progress, `\n${JSON.stringify({ name: `${file}${VARIANT}`, result })}`);
  } catch (error) {
    // The user has deleted the folder to start afresh.
    if (error.code !== "ENOENT") throw error;
  }
}

module.exports = class CountingReporter extends Base {
  constructor(runner, options) {
    super(runner, options);
    const root = runner.suite;
    const results = {};
    const resultOf = (runnable) => {
      const file = fileOf(runnable);
      results[file] ??= { passed: 0, skipped: [], failures: [] };
      return results[file];
    };
    runner.on(EVENT_TEST_PASS, (test) => resultOf(test).passed++);
    runner.on(EVENT_TEST_PENDING, (test) => resultOf(test).skipped.push(test.fullTitle()));
    runner.on(EVENT_TEST_FAIL, (test, error) => {
      resultOf(test).failures.push(`${test.fullTitle()}: ${excerpt(error)}`);
      // An uncaught error can fail a file that has finished.
      recordProgress(fileOf(test), undefined);
      console.log(`\nFailure in ${fileOf(test)}${VARIANT}`);
      if (loader && error?.stack) error.stack = loader.mapStack(error.stack);
      Base.list([test]);
    });
    const meter = new CpuMeter();
    for (const event of [EVENT_HOOK_BEGIN, EVENT_TEST_PASS]) runner.on(event, () => meter.sample());
    let began = performance.now();
    runner.on(EVENT_SUITE_END, (suite) => {
      if (suite !== root.suites.findLast(({ file }) => file === suite.file)) return;
      const result = resultOf(suite);
      const { passed, failures } = result;
      result.seconds = (performance.now() - began) / 1_000;
      result.cpuSeconds = meter.take();
      // Mocha also ends the suites of an aborted run.
      const declared = root.suites.reduce((sum, one) => sum + (one.file === suite.file ? one.total() : 0), 0);
      if (passed >= declared) recordProgress(fileOf(suite), result);
      const seconds = result.seconds.toFixed(1).padStart(6);
      const tests = `${passed}/${passed + failures.length}`;
      console.log(
        `${failures.length ? "FAIL" : "ok  "} ${seconds} s  ${fileOf(suite)}${VARIANT} (${tests}, CPU ${result.cpuSeconds.toFixed(1)} s)`,
      );
      began = performance.now();
    });
    runner.once(EVENT_RUN_END, () => {
      const save = () => {
        const file = process.env.CLUSTER_OBSERVER_TEST_RESULTS;
        if (file) writeFileSync(file, JSON.stringify(results));
      };
      save();
      if (!process.env.CLUSTER_OBSERVER_TEST_ENDS) return;
      endSoon((message) => {
        resultOf(root.suites.at(-1) ?? root).failures.push(message);
        // Any of the files may have left it.
        for (const file of Object.keys(results)) recordProgress(file, undefined);
        save();
      });
    });
  }
};
