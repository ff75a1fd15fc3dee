import { EXIT } from "../../src/cli/exit-codes";
import { tenths } from "./figures";
import { toCli } from "./matrix/contenders";
import { measure } from "./matrix/race";

/**
 * The command line's peak memory and CPU time for a tenth of some items and for all. A `growth` above 10 is not linear.
 * @param prepare provides the data, and returns the arguments
 */
export async function measureGrowth(
  all: number,
  prepare: (items: number) => Promise<readonly string[]>,
): Promise<object> {
  const run = async (items: number) => {
    const program = toCli(await prepare(items), () => undefined);
    const { sample } = await measure({ ...program, suffix: `> /dev/null || [ $? -eq ${EXIT.partial} ]` });
    return { items, cpuMs: Math.round(sample.cpuMs), peakMB: Math.round(sample.peakMB) };
  };
  const [tenth, whole] = [await run(all / 10), await run(all)];
  return { tenth, whole, growth: tenths(whole.cpuMs / tenth.cpuMs) };
}
