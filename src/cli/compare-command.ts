// `compare A B`. Each address is opened by itself, so the two may be any mix of files, connection strings and profiles.
import type { Environment } from "../connections/profile";
import { parseAddress } from "../core/address";
import type { Invocation } from "./arguments";
import { type CommandContext, MAX_ROWS } from "./command-context";
import { OTHER_PROFILE } from "./connection-address";
import { openTarget, PASSWORD_VARIABLE, type Target } from "./open-target";
import { printCompared } from "./output/comparison";
import { printJsonLines } from "./output/json-lines";
import { printCaveats, printResult } from "./output/print-result";
import { formatAmount } from "./output/values";
import { UsageError } from "./usage-error";

/** Opens the second address. The caller disposes its observer. */
export async function openOther(invocation: Invocation, first: Target, environment: Environment): Promise<Target> {
  const other = await openTarget({ ...invocation, address: invocation.other }, environment, OTHER_PROFILE);
  if (!first.usesPasswordVariable || !other.usesPasswordVariable || findEndpoint(first) === findEndpoint(other))
    return other;
  await other.observer.dispose();
  throw new UsageError(
    `${PASSWORD_VARIABLE} would be sent to two servers. Unset it, and write each password as \${env:NAME} in its address.`,
  );
}

function findEndpoint({ observer, link }: Target): string | undefined {
  const address = parseAddress(link);
  return address && observer.endpoint(address);
}

export async function runCompare(context: CommandContext): Promise<number> {
  const { invocation, target, terminal, progress } = context;
  const { observer, frontEnd, link } = target.other ?? target;
  // The limit only shortens the list, so a check needs no more than the default.
  const all = invocation.format === "jsonl" ? MAX_ROWS : undefined;
  const limit = invocation.options.limit === undefined ? all : Math.min(context.getLimit("compare"), MAX_ROWS);
  const result = await context.call("compare", { other: link, limit }, { other: { observer, frontEnd } });
  progress.clear();
  if (invocation.format === "table") printResult("compare", result, terminal);
  else {
    printJsonLines(invocation.format === "json" ? [result] : result.differences, terminal);
    if (invocation.format === "jsonl") printCompared(result, terminal);
    printCaveats(result, terminal);
  }
  return context.judge(result, result.total ? [`${formatAmount(result.total, "difference")}.`] : []);
}
