import { version } from "../../package.json";

/** What a maintainer asks for first. `scripts/read-stack.mjs` finds the source maps by its beginning. */
export const formatVersions = (editor?: string): string =>
  [`Cluster Observer ${version}`, editor, `Node ${process.versions.node}`, `${process.platform} ${process.arch}`]
    .filter(Boolean)
    .join(", ");
