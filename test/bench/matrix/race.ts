import { join } from "node:path";
import { inspect, isDeepStrictEqual } from "node:util";
import { alternate, type Medians, type Side } from "../rounds";
import type { Cell, Contender } from "./cell";
import { CLI, execute, findPython, once } from "./contenders";

export interface CellFigures {
  /** our CPU time divided by that of the best peer */
  readonly cpuRatio: number;
  readonly peer: string;
  readonly sides: Readonly<Record<string, Medians>>;
}

const MAX_OUTPUT_BYTES = 2 ** 31;
const findLauncher = once(() => findPython());

export async function measure({ command, args, env, suffix }: Contender) {
  const shell = suffix ? ["bash", "-c", `set -o pipefail; "$0" "$@" ${suffix}`] : [];
  const { stdout, stderr } = await execute(
    (await findLauncher()).command,
    ["-S", join(__dirname, "measure.py"), ...shell, command, ...args],
    { env, encoding: "buffer", maxBuffer: MAX_OUTPUT_BYTES },
  );
  return { output: stdout, sample: JSON.parse(stderr.toString().trimEnd().split("\n").at(-1) ?? "") };
}

/** The part of two unequal results that shows the difference. */
function describeDifference(ours: unknown, theirs: unknown): string {
  if (!Array.isArray(ours) || !Array.isArray(theirs)) return `${inspect(ours)} and ${inspect(theirs)}`;
  const at = ours.findIndex((row, index) => !isDeepStrictEqual(row, theirs[index]));
  return `${ours.length} and ${theirs.length} rows, with ${inspect(ours[at])} and ${inspect(theirs[at])}`;
}

/** Our side with the command line of another checkout. It is absent if the cell does not run the command line. */
function toEarlier(ours: Contender, checkout: string | undefined): { earlier?: Contender } {
  if (checkout === undefined || !ours.args.includes(CLI)) return {};
  return { earlier: { ...ours, args: ours.args.map((one) => (one === CLI ? join(checkout, "dist", "cli.js") : one)) } };
}

/**
 * Runs the sides in turn, each as a new process. Rejects unless their first results are equal and not empty.
 * @param against a checkout with a production build, which runs as the side `earlier`
 */
export async function race({ ours, peers, floor }: Cell, rounds: number, against?: string): Promise<CellFigures> {
  let ourResult: unknown;
  const checked = new Set<string>();
  const toSide =
    (name: string, contender: Contender): Side =>
    async () => {
      await contender.prepare?.();
      const { output, sample } = await measure(contender);
      if (checked.has(name)) return sample;
      checked.add(name);
      const result = contender.parse(output);
      if (!result || (Array.isArray(result) && result.length === 0)) throw new Error(`The result of ${name} is empty.`);
      ourResult ??= result;
      if (isDeepStrictEqual(result, ourResult)) return sample;
      throw new Error(`Our result differs from that of ${name}: ${describeDifference(ourResult, result)}`);
    };
  const others = Object.fromEntries(
    Object.entries({ ...peers, ...(floor && { floor }), ...toEarlier(ours, against) }).map(([name, peer]) => [
      name,
      toSide(name, peer),
    ]),
  );
  const sides = await alternate<string>({ ours: toSide("ours", ours), ...others }, { rounds, warmUp: 0 });
  const ratios = Object.keys(peers).map((peer) => ({ peer, cpuRatio: sides[peer]?.cpuRatio ?? Number.NaN }));
  return { ...ratios.reduce((best, one) => (one.cpuRatio > best.cpuRatio ? one : best)), sides };
}
