import type { Uri } from "vscode";
import type { ClusterObserverApi } from "../api";
import { isRecord } from "../core/collections/is-record";
import { createApi } from "../observer/create-api";
import type { Observer } from "../observer/observer";
import { toUri } from "./uris";

/** What other extensions get: the operations of the views' own observer, with a `Uri` for each address. */
export const createExports = (observer: Observer): ClusterObserverApi =>
  createApi<Uri>(observer, {
    toLink: toUri,
    toParts: (uri) => (isRecord(uri) && typeof uri.path === "string" ? uri : undefined),
  });
