import { parentPort, workerData } from "node:worker_threads";
import { type CheckRequest, checkJson } from "./json-schema-check";

// The deadline begins here, so that a slow start on a busy machine does not count.
parentPort?.postMessage("started");
parentPort?.postMessage(checkJson(workerData as CheckRequest));
