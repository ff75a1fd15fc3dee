/** Whether the running Node is older than a version such as "22.15". */
export const isNodeBefore = (version: string): boolean =>
  process.versions.node.localeCompare(version, "en", { numeric: true }) < 0;
