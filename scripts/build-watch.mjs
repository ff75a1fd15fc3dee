// Builds on every change. The problem matcher of the task “watch” in .vscode/tasks.json reads the lines that this prints.
import { relative, resolve } from "node:path";
import { stripVTControlCharacters } from "node:util";
import * as esbuild from "esbuild";
import * as rolldown from "rolldown";

/**
 * Reports bundles that are built at the same time as one build, so that the debugger waits for all of them.
 * @param {string} top the root of the repository
 * @param {import("rolldown").BuildOptions} host
 * @param {readonly import("esbuild").BuildOptions[]} others
 */
export async function watchBundles(top, host, others) {
  const running = new Set([host, ...others]);
  /** The errors of each bundle's last build. All are printed each time, since VS Code clears them when a build starts. */
  const errors = new Map();

  const start = (bundle) => {
    if (running.size === 0) console.log("Build started.");
    running.add(bundle);
  };
  const finish = (bundle, problems) => {
    errors.set(bundle, problems.map(formatProblem));
    running.delete(bundle);
    if (running.size > 0) return;
    const lines = new Set([...errors.values()].flat());
    for (const line of lines) console.log(line);
    console.log(lines.size ? "Build failed." : "Build finished.");
  };
  /** Both bundlers count columns from 0, and editors from 1. */
  const formatProblem = ({ file, line = 1, column = 0, message }) =>
    `${file ? `${relative(top, resolve(top, file))}:${line}:${column + 1}: ` : ""}error: ${message}`;

  console.log("Build started.");
  rolldown.watch(host).on("event", (event) => {
    if (event.code === "BUNDLE_START") start(host);
    if (event.code === "BUNDLE_END") finish(host, []);
    if (event.code === "ERROR") finish(host, (event.error.errors ?? [event.error]).map(readRolldownError));
  });
  for (const bundle of others) {
    const setup = (build) => {
      build.onStart(() => start(bundle));
      build.onEnd((result) => finish(bundle, result.errors.map(readEsbuildError)));
    };
    await (await esbuild.context({ ...bundle, plugins: [{ name: "report", setup }] })).watch();
  }
}

const readEsbuildError = ({ location, text }) => ({ ...location, message: text });

/** The first line of Rolldown's message has the error, and the others quote the source. */
const readRolldownError = ({ id, loc, message }) => ({
  ...loc,
  file: loc?.file ?? id,
  message: stripVTControlCharacters(message).trim(),
});
