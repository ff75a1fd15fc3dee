import type { Option } from "./loose-url";

/** Named options that track which of them were read, so that none is dropped silently. */
export class Options {
  private readonly taken = new Set<string>();

  constructor(private readonly entries: readonly Option[]) {}

  /** The last value given under any of these names. */
  peek(...names: string[]): string | undefined {
    const keys = names.map(normalizeName);
    return this.entries.findLast(([name]) => keys.includes(normalizeName(name)))?.[1];
  }

  /** Like `peek`, and marks the option as read. */
  take(...names: string[]): string | undefined {
    for (const name of names) this.taken.add(normalizeName(name));
    return this.peek(...names);
  }

  /** Like `take`, for a boolean. An option whose value is neither true nor false stays unread. */
  takeBoolean(...names: string[]): boolean | undefined {
    const match = /^(?:(true|yes|on|1|)|false|no|off|0)$/i.exec(this.peek(...names) ?? "absent");
    if (!match) return undefined;
    this.take(...names);
    return match[1] !== undefined;
  }

  get remaining(): readonly Option[] {
    return this.entries.filter(([name]) => !this.taken.has(normalizeName(name)));
  }
}

/** The form in which names are compared. Case is ignored except in short flags: `-p` is not `-P`. */
const normalizeName = (name: string): string => (/^-.$/.test(name) ? name : name.replace(/^--/, "").toLowerCase());
