import type { Address } from "../../core/address";
import { asFailure, isFailure } from "../../core/failure";
import { text } from "../../core/text";
import type { Mask } from "../../features/masking/mask";
import { refuse, Screen } from "../masking/screen";
import { screenFailure, withoutQuotes, withoutStrings } from "../masking/screen-texts";
import type { Call } from "./call";
import { InvalidOption } from "./input";

/** The operations whose results never repeat the address, and so can take a sealed one. */
const TAKES_SEALED: ReadonlySet<string> = new Set(["list", "read", "decode", "describe"]);

/** Runs an agent's call, with screened addresses and failures. */
export async function runScreened<Link, Result>(
  name: string,
  call: Call<Link>,
  mask: Mask,
  run: (call: Call<Link>) => Promise<Result>,
): Promise<Result> {
  const { observer, frontEnd, signal } = call;
  const screen = new Screen(observer, mask);
  const toLink = (address: Address) => frontEnd.toLink(screen.hide(address));
  const address = await screen.admit(call.address, signal).catch((error: unknown) => {
    throw isFailure(error) ? screenFailure(error, withoutQuotes) : error;
  });
  const isSealed = address !== call.address;
  if (isSealed && !TAKES_SEALED.has(name))
    throw refuse(text("The key of this row is masked."), text("Use the address of its table or collection."));
  try {
    return await run({ ...call, address, mask, screen, frontEnd: { ...frontEnd, toLink } });
  } catch (error) {
    if (error instanceof InvalidOption || (signal.aborted && !isFailure(error))) throw error;
    throw screenFailure(asFailure(error), isSealed ? withoutStrings : withoutQuotes);
  }
}
