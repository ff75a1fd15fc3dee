import { parentPort, workerData } from "node:worker_threads";
import type { ParseRequest } from "./file-contents";
import { parseStore } from "./parse-store";

parentPort?.postMessage(parseStore(workerData as ParseRequest));
