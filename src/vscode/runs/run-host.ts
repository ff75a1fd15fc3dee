import type { FeatureHost } from "../panels/frame/context";
import type { ChangesLoader } from "./changes-loader";

/** What debug sessions and tasks need of the extension. */
export interface RunHost extends Pick<FeatureHost, "extension" | "services"> {
  readonly changes: ChangesLoader;
}
