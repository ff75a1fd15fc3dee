import { english, render } from "../core/text";
import { describeIgnored } from "../systems/kit/connection-string/connection-builder";

/** A URL with a path whose whole query is one short word. It has no login and no option, so that is no password's rest. */
const LONE_WORD = /^[\w+-]+:\/\/[^@=?/\s]+\/[^@=?]+\?([\w.:*-]{1,16})$/;

/** The warning about the options of a connection string that have no effect, if there are any. */
export function warnOfIgnored(address: string, ignored: readonly string[]): readonly string[] {
  if (!ignored.length) return [];
  const word = LONE_WORD.exec(address)?.[1];
  const warning = `These options are ignored: ${word ?? render(describeIgnored(ignored), english())}.`;
  return [/\?[^=]*$/.test(address) ? `${warning} If the ? is part of a name, write it as %3F.` : warning];
}
