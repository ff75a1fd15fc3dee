// The entry point for plain Node, built as dist/observer.js: the observer with the smallest possible host.

import type { ClusterObserverApi } from "./api";
import { createApi } from "./observer/create-api";
import { exactJson } from "./observer/operations/exact-json";
import type { OperationName } from "./observer/operations/operations";
import { createPlainObserver, type StandaloneOptions as Options, TEXT_ADDRESSES } from "./observer/plain-host";

export type StandaloneOptions = Options;

export interface StandaloneObserver {
  /** the methods of the extension API, with addresses as text */
  readonly api: ClusterObserverApi<string>;
  /** Runs an operation by its name, and returns its result as exact JSON. For `changes`, `address` is the ID of a mark. */
  json(name: OperationName, address?: string, options?: object): Promise<string>;
  /** Closes all connections, so that the process can end. Later calls reject. */
  close(): Promise<void>;
}

export function openObserver(options: StandaloneOptions): StandaloneObserver {
  const observer = createPlainObserver({ ...options, settings: undefined, hasLocalFiles: false });
  return {
    api: createApi(observer, TEXT_ADDRESSES),
    async json(name, address = "", input) {
      const { runOperation, withUnknownOptions } = await import("./observer/operations/run");
      const own = name === "changes" && address ? { ...input, id: address } : input;
      const result = await runOperation(observer, { ...TEXT_ADDRESSES, writesJson: true }, name, address, own);
      return exactJson(withUnknownOptions(name, own, result));
    },
    close: () => observer.dispose(),
  };
}
