import { randomUUID } from "node:crypto";
import { once } from "node:events";
import { writeFile } from "node:fs/promises";
import { createServer, type Socket } from "node:net";
import { join } from "node:path";
import type { SshQuestion } from "../route";
import { IS_WINDOWS } from "./command";

/** Run by ssh for each question. Sends `hint NUL prompt NUL`, and prints the answer. */
const CLIENT = `
const socket = require("net").connect(process.env.CLUSTER_OBSERVER_ASKPASS);
process.exitCode = 1;
socket.write([process.env.SSH_ASKPASS_PROMPT, process.argv.slice(2).join(" "), ""].join("\\0"));
socket.on("error", () => {}).on("data", (answer) => { process.exitCode = 0; process.stdout.write(answer); });`;

const LAUNCHER = IS_WINDOWS
  ? '@echo off\r\nset ELECTRON_RUN_AS_NODE=1\r\n"%CLUSTER_OBSERVER_NODE%" "%~dp0askpass.cjs" %*\r\n'
  : '#!/bin/sh\nELECTRON_RUN_AS_NODE=1 exec "$CLUSTER_OBSERVER_NODE" "$0.cjs" "$@"\n';

export type Question = Pick<SshQuestion, "kind" | "prompt">;

/** After undefined, ssh keeps waiting and must be ended: it would take a refusal for an empty password, and send that. */
type Answer = (question: Question, withdrawn: AbortSignal) => Promise<string | undefined>;

/** Receives ssh's questions until the signal is aborted. Returns the environment for ssh. Answers never touch the disk. */
export async function serveAskpass(dir: string, answer: Answer, signal: AbortSignal): Promise<NodeJS.ProcessEnv> {
  const launcher = join(dir, IS_WINDOWS ? "askpass.cmd" : "askpass");
  const path = IS_WINDOWS ? `\\\\.\\pipe\\cluster-observer-${randomUUID()}` : join(dir, "questions");
  await writeFile(join(dir, "askpass.cjs"), CLIENT);
  await writeFile(launcher, LAUNCHER, { mode: 0o700 });
  signal.throwIfAborted();
  await once(createServer((socket) => serve(socket, answer)).listen({ path, signal }), "listening", { signal });
  return {
    SSH_ASKPASS: launcher,
    SSH_ASKPASS_REQUIRE: "force",
    // Before 8.4, OpenSSH runs the program only if there is a display.
    DISPLAY: process.env.DISPLAY || "none",
    CLUSTER_OBSERVER_ASKPASS: path,
    CLUSTER_OBSERVER_NODE: process.execPath,
  };
}

function serve(socket: Socket, answer: Answer): void {
  const withdrawn = new AbortController();
  let request = "";
  const onData = async (chunk: string) => {
    request += chunk;
    const [hint, prompt = "", end] = request.split("\0");
    if (end === undefined) return;
    socket.off("data", onData);
    const response = await answer({ kind: classifyPrompt(hint, prompt), prompt: prompt.trim() }, withdrawn.signal);
    if (response !== undefined) socket.end(`${response}\n`);
  };
  socket
    .setEncoding("utf8")
    .on("data", onData)
    .on("error", () => {})
    .on("close", () => withdrawn.abort());
}

function classifyPrompt(hint: string | undefined, prompt: string): Question["kind"] {
  if (hint === "none") return "notice";
  return hint === "confirm" || /^The authenticity of host|\(yes\/no[^)]*\)[?:]\s*$/.test(prompt)
    ? "confirmation"
    : "secret";
}
