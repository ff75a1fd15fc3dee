import { randomUUID } from "node:crypto";
import { open, rename, rm } from "node:fs/promises";

/**
 * Writes a file that only the user can read. It appears only when `fill` has resolved and everything is on disk.
 * @param unwritable Throws the caller's failure for an error of the file system.
 */
export async function writePrivateFile<T>(
  path: string,
  fill: (write: (bytes: Uint8Array) => Promise<void>) => Promise<T>,
  unwritable: (error: unknown) => never,
): Promise<T> {
  const draft = `${path}.${randomUUID().slice(0, 8)}.part`;
  const file = await open(draft, "wx", 0o600).catch(unwritable);
  try {
    const result = await fill((bytes) => file.appendFile(bytes).catch(unwritable));
    await file.sync().catch(unwritable);
    await file.close();
    await rename(draft, path).catch(unwritable);
    return result;
  } finally {
    await file.close();
    await rm(draft, { force: true });
  }
}
