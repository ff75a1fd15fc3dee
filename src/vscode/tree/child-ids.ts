/** Of the oldest VS Code in which IDs are known to be released: 1.139. */
const MIN_MINOR_VERSION = 139;

/**
 * Whether rows below a connection may have an ID. If a row is repainted while its children load, VS Code 1.103 never
 * releases their IDs, and rejects every later list as “already registered”.
 */
export function supportsChildIds(version: string): boolean {
  const [major = 0, minor = 0] = version.split(".").map(Number);
  return major > 1 || minor >= MIN_MINOR_VERSION;
}
