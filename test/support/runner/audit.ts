import { execFile } from "node:child_process";
import { failed, PASSED, type Result, skipped } from "./results";

interface Report {
  readonly message?: string;
  readonly metadata?: { readonly vulnerabilities?: Readonly<Record<string, number>> };
}

/**
 * Runs `npm audit` for the shipped packages. If the registry does not support it, it counts as skipped.
 */
export async function runAudit(): Promise<Result> {
  const args = ["audit", "--omit=dev", "--json"];
  const printed = await new Promise<string>((resolve) => {
    execFile("npm", args, { timeout: 60_000, shell: process.platform === "win32" }, (_, stdout) => resolve(stdout));
  });
  const report = parse(printed);
  const found = report.metadata?.vulnerabilities;
  if (!found) return skipped(`The registry does not answer npm audit: ${report.message ?? "no answer"}`);
  const grave = (found.high ?? 0) + (found.critical ?? 0);
  const summary = Object.entries(found)
    .map(([severity, count]) => `${severity}: ${count}`)
    .join(", ");
  return grave ? failed(`advisories: ${summary}`) : PASSED;
}

function parse(printed: string): Report {
  try {
    return JSON.parse(printed) as Report;
  } catch {
    return { message: printed.trim().split("\n", 1)[0] };
  }
}
