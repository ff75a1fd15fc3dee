import { parentPort, workerData } from "node:worker_threads";
import { type CheckedSchema, compileCheck } from "./json-schema-check";

let check: ReturnType<typeof compileCheck> | undefined;
parentPort?.on("message", (json: string) => {
  check ??= compileCheck(workerData as CheckedSchema);
  parentPort?.postMessage(check(json));
});
// The deadline begins here, so that a slow start on a busy machine does not count.
parentPort?.postMessage("started");
