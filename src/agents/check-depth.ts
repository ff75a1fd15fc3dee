import { InvalidOption } from "../observer/operations/input";

const MAX_DEPTH = 20;

const isDeeper = (value: unknown, levels: number): boolean =>
  typeof value === "object" &&
  value !== null &&
  (levels === 0 || Object.values(value).some((member) => isDeeper(member, levels - 1)));

/** Refuses arguments that `JSON.stringify` could not write without exhausting the stack. */
export function checkDepth(input: unknown): void {
  if (isDeeper(input, MAX_DEPTH))
    throw new InvalidOption(`The arguments must not be nested more than ${MAX_DEPTH} levels deep`);
}
