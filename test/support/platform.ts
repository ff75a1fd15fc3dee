// For tests that cannot run on every platform. The summary lists each with its reason.
import { existsSync, mkdtempSync, rmSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

export const IS_WINDOWS = process.platform === "win32";

type Define = (title: string, test: () => unknown) => void;

/** `it`, but skipped if there is a reason. */
export const itUnless =
  (reason: string | false): Define =>
  (title, test) =>
    void (reason ? it.skip(`${title} (${reason})`, test) : it(title, test));

export const itExceptOnWindows = (reason: string): Define => itUnless(IS_WINDOWS && reason);

export const itExceptOnWine = (reason: string): Define => itUnless(IS_WINDOWS && !!process.env.WINEPREFIX && reason);

/** Windows allows links to files only to administrators and in Developer Mode. Wine 8 creates no links at all. */
export function canLink(type: "file" | "junction"): boolean {
  if (!IS_WINDOWS) return true;
  const folder = mkdtempSync(join(tmpdir(), "link-"));
  try {
    symlinkSync(type === "file" ? process.execPath : __dirname, join(folder, "link"), type);
    return existsSync(join(folder, "link"));
  } catch {
    return false;
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

export const itWithLinks = (type: "file" | "junction"): Define =>
  itUnless(!canLink(type) && "this system creates no links");

export const itWithLoopbackHosts: Define = itUnless(process.platform === "darwin" && "macOS has only 127.0.0.1");
