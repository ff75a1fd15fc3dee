import type { ApiPage } from "../../api";

/** How often a scan is resumed without any progress before its gap is reported. */
const MAX_IDLE_RESUMES = 20;

export interface ScanOptions {
  /** Whether to also continue a scan that has paused to spare the server. */
  readonly resumesPaused?: boolean;
  /** The scan is not resumed after this time. */
  readonly maxMs?: number;
  readonly onProgress?: (line: string) => void;
}

/**
 * Lists a page, and repeats that until its scan for names has ended. A running scan adds names anywhere in the order,
 * so the following pages would skip some.
 */
export async function finishScan<Page extends Pick<ApiPage, "coverage">>(
  list: (options: object) => Promise<Page>,
  request: object,
  { resumesPaused, maxMs = Number.POSITIVE_INFINITY, onProgress }: ScanOptions,
): Promise<Page> {
  const end = performance.now() + maxMs;
  let page = await list(request);
  for (let idle = 0, last = ""; idle < MAX_IDLE_RESUMES && performance.now() < end;) {
    const scan = page.coverage.gaps.find(({ state }) => state === "scanning" || (resumesPaused && state === "resume"));
    if (!scan) break;
    // The sentence has the number of scanned names, while `coverage.read` counts only this page.
    idle = scan.why === last ? idle + 1 : 0;
    last = scan.why;
    onProgress?.(scan.why);
    page = await list({ ...request, refresh: false, resume: true });
  }
  return page;
}
