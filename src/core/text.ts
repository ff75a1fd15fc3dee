import { shown } from "./bytes";
import { getOrCreate } from "./collections/group-by";
import { DAY_MS, HOUR_MS, MINUTE_MS, SECOND_MS } from "./time-units";

/**
 * Text as data. The core, the systems and the features contain no translated sentences: they return a `Text`,
 * and the editor layer renders it in the user's language with `vscode.l10n.t`.
 */

/** A value inside a sentence that is written according to the reader's locale. */
export type Figure =
  | { readonly as: "count"; readonly value: number | bigint }
  /** bytes */
  | { readonly as: "size"; readonly value: number | bigint }
  /** milliseconds */
  | { readonly as: "duration"; readonly value: number }
  /** milliseconds since 1970, shown as a point in time */
  | { readonly as: "time"; readonly value: number }
  /** the same as logs write it, for tables: "2026-03-04 14:30:00.250" */
  | { readonly as: "timestamp"; readonly value: number }
  /** the same with its offset, for a plan: "2026-03-04 14:30:00.250 UTC+09:00" */
  | { readonly as: "zonedTime"; readonly value: number }
  /** the same to the second, and without the date if that is today: "14:30:00" */
  | { readonly as: "clock"; readonly value: number }
  /** milliseconds since 1970, shown as the time that has passed since */
  | { readonly as: "age"; readonly value: number }
  /** the same in the fewest characters, for a row: "8h" */
  | { readonly as: "shortAge"; readonly value: number }
  /** milliseconds since 1970 at which an item expires, shown as the time that is left: "TTL 13 min" */
  | { readonly as: "expiry"; readonly value: number };

export type Argument = string | number | bigint | Figure | Message | Verbatim;

/** A sentence: the English pattern is the key of its translation; `{0}`, `{1}` stand for the arguments. */
export interface Message {
  readonly message: string;
  readonly args: readonly Argument[];
  /** Selects one of several translations; see `inSense`. */
  readonly sense?: string;
  readonly advice?: Advice;
  /** what may make the node reachable that the sentence is about; see `address-mapping.ts` */
  readonly mapping?: AddressMapping;
  /** The subject that the sentence reports as missing from a schema registry; see `edits/register-schema.ts`. */
  readonly missingSubject?: string;
  /** The topic that the sentence reports as missing; see `edits/missing-topic.ts`. */
  readonly missingTopic?: string;
  /** What the user can do about the container that the sentence is about; see `container-remedy.ts`. */
  readonly remedy?: ContainerRemedy;
  /** True if the sentence's failure lists the containers that run instead, which views must show; see `outage.ts`. */
  readonly hasAlternatives?: boolean;
  /** True for a line of a plan that is no reason to ask; see `edits/routine.ts`. */
  readonly isRoutine?: boolean;
}

/** Entries that are proposed for a connection's address map. */
export interface AddressMapping {
  /** the field of the connection, such as `hostMap` */
  readonly field: string;
  /** from the announced `host:port` to the proposed one, which is empty if only the user can know it */
  readonly entries: Readonly<Record<string, string>>;
}

/** A command of the editor, which `kind` names, with its argument. */
export type ContainerRemedy =
  | { readonly kind: "showContainers"; readonly subject: string; readonly name: string }
  | { readonly kind: "allowRelays"; readonly subject: string };

/** A reader without a window. "connectionString" is the command line without a profile. */
export type Audience = "commandLine" | "connectionString" | "agent";

/** Patterns that replace that of a message. `outside` is for every audience that has none of its own. */
export type Advice = Readonly<Partial<Record<"outside" | Exclude<Audience, "commandLine">, string>>>;

/** Something that is never translated: a name, a value, an address. */
export interface Verbatim {
  readonly verbatim: string;
}

export type Text = Message | Verbatim | Figure;

/** A sentence to translate. `message` must be a literal: a test looks it up in every bundle of l10n/. */
export function text(message: string, ...args: Argument[]): Message {
  return { message, args };
}

/**
 * A sentence about a number of things: `plural(3, "Deletes 1 key of {1}.", "Deletes {0} keys of {1}.", name)`.
 * `{0}` is the number, and `args` begin at `{1}`. Both patterns must be literals, as for `text`.
 */
export function plural(amount: number | bigint, one: string, other: string, ...args: Argument[]): Message {
  return text(amount === 1 || amount === 1n ? one : other, count(amount), ...args);
}

/** Adds the patterns for readers without a window to a message. They take the same arguments, and are not translated. */
export const advise = (message: Message, advice: Advice): Message => ({ ...message, advice });

export const joinSentences = (first: Text, second: Text): Message => text("{0} {1}", first, second);

export const joinWithComma = (first: Text, second: Text): Message => text("{0}, {1}", first, second);

export const verbatim = (value: string): Verbatim => ({ verbatim: value });
export const count = (value: number | bigint): Figure => ({ as: "count", value });
export const size = (value: number | bigint): Figure => ({ as: "size", value });
export const duration = (value: number): Figure => ({ as: "duration", value });
export const time = (value: number): Figure => ({ as: "time", value });
export const timestamp = (value: number): Figure => ({ as: "timestamp", value });
export const zonedTime = (value: number): Figure => ({ as: "zonedTime", value });
export const clockTime = (value: number): Figure => ({ as: "clock", value });
export const age = (value: number): Figure => ({ as: "age", value });
export const shortAge = (value: number): Figure => ({ as: "shortAge", value });
export const expiry = (value: number): Figure => ({ as: "expiry", value });

/** A text with each name, value or other untranslated part replaced. Figures and the sentences themselves stay. */
export function mapStrings(source: Text, replace: (part: string, quoted?: Verbatim) => string): Text {
  if ("verbatim" in source) return verbatim(replace(source.verbatim, source));
  if ("as" in source) return source;
  const args = source.args.map((argument) => {
    if (typeof argument === "string") return replace(argument);
    return typeof argument === "object" ? mapStrings(argument, replace) : argument;
  });
  return { ...source, args };
}

/** Whether a text is an age, and so changes with time. */
export const isAge = (text: Text): boolean => "as" in text && (text.as === "age" || text.as === "shortAge");

export const isExpiry = (text: Text): text is Figure & { readonly as: "expiry" } =>
  "as" in text && text.as === "expiry";

/** Finds the translation of a pattern and fills in its arguments: `vscode.l10n.t`, or `fill` for English. */
type Translate = (message: string, ...args: string[]) => string;

export interface LocaleContext {
  readonly translate: Translate;
  /** whose advice is given; absent: the editor's */
  readonly audience?: Audience;
  /** BCP 47, for numbers and dates */
  readonly locale: string;
  /** milliseconds since 1970, for ages */
  readonly now: number;
  /** as `Intl` knows it; the machine's own when absent */
  readonly timeZone?: string;
  /** True if the reader may be in another zone than `timeZone`, so that each time must name it. */
  readonly namesZone?: boolean;
  /** absent: as the locale writes hours */
  readonly hourCycle?: "h23";
}

/** The English of a pattern. */
export const fill: Translate = (message, ...args) => message.replace(/\{(\d+)\}/g, (all, n) => args[Number(n)] ?? all);

/** A reader for logs, tests and the typed exports: English, and the current moment. */
export const english = (): LocaleContext => ({ translate: fill, locale: "en", now: Date.now() });

/**
 * Arguments may come from untrusted sources: line breaks, control characters and direction marks in them are escaped,
 * so that they cannot add lines to a question, a report or a log, or control a terminal.
 */
export function render(text: Text, reader: LocaleContext): string {
  if ("verbatim" in text) return shown(text.verbatim);
  if ("as" in text) return renderFigure(text, reader);
  const pattern = choosePattern(text, reader.audience);
  const args = text.args.map((argument) => renderArgument(argument, reader));
  if (!text.sense) return reader.translate(pattern, ...args);
  // Without a translation, the key itself comes back.
  const suffix = `/${text.sense}`;
  const translated = reader.translate(pattern + suffix, ...args);
  return translated.endsWith(suffix) ? translated.slice(0, -suffix.length) : translated;
}

function choosePattern({ message, advice }: Message, audience: Audience | undefined): string {
  if (!advice || !audience) return message;
  return (audience === "commandLine" ? undefined : advice[audience]) ?? advice.outside ?? message;
}

/** `render` for one reader. */
export type RenderText = (text: Text) => string;

export const inEnglish: RenderText = (text) => render(text, english());

export const createRenderer =
  (audience: Audience | undefined): RenderText =>
  (text) =>
    render(text, { ...english(), audience });

/** The parts of a row's description, in the order given. */
export function renderAll(parts: readonly Text[] | undefined, reader: LocaleContext): string | undefined {
  return parts?.length ? parts.map((part) => render(part, reader)).join(" · ") : undefined;
}

function renderArgument(argument: Argument, reader: LocaleContext): string {
  if (typeof argument === "string") return shown(argument);
  if (typeof argument === "number" || typeof argument === "bigint") return argument.toString();
  return render(argument, reader);
}

function renderFigure(figure: Figure, reader: LocaleContext): string {
  switch (figure.as) {
    case "count":
      return numberFormat(reader.locale).format(figure.value);
    case "size":
      return renderSize(figure.value, reader.locale);
    case "duration":
      return renderDuration(figure.value, reader.translate);
    case "time":
      return renderTime(figure.value, reader);
    case "timestamp":
      return addZone(renderTimestamp(figure.value, reader.timeZone), figure.value, reader);
    case "zonedTime":
      return addZone(renderTimestamp(figure.value, reader.timeZone), figure.value, { ...reader, namesZone: true });
    case "clock":
      return addZone(renderClock(figure.value, reader), figure.value, reader);
    case "age":
      return renderAge(figure.value, reader, false);
    case "shortAge":
      return renderAge(figure.value, reader, true);
    case "expiry":
      return renderExpiry(figure.value - reader.now, reader.translate);
  }
}

const UNITS = ["B", "KB", "MB", "GB", "TB", "PB", "EB"] as const;

/** 1 KB is 1024 B, as `hdfs dfs -ls -h` and `redis-cli --bigkeys` count. */
function renderSize(value: number | bigint, locale: string): string {
  let amount = Number(value);
  let unit = 0;
  while (Math.abs(amount) >= 1024 && unit < UNITS.length - 1) {
    amount /= 1024;
    unit++;
  }
  const maximumFractionDigits = unit === 0 || amount >= 100 ? 0 : 1;
  return `${numberFormat(locale, maximumFractionDigits).format(amount)} ${UNITS[unit]}`;
}

/** The two largest units that matter: `3 d 4 h`, `5 min 12 s`, `850 ms`. */
function renderDuration(ms: number, translate: Translate): string {
  if (ms < 0) return `−${renderDuration(-ms, translate)}`;
  if (ms < SECOND_MS) return translate("{0} ms", Math.round(ms).toString());
  if (ms < MINUTE_MS) return translate("{0} s", Math.floor(ms / SECOND_MS).toString());
  const [unit, below] = ms < HOUR_MS ? [MINUTE_MS, SECOND_MS] : ms < DAY_MS ? [HOUR_MS, MINUTE_MS] : [DAY_MS, HOUR_MS];
  const whole = Math.floor(ms / unit).toString();
  const rest = Math.floor((ms % unit) / below);
  const both = [whole, rest.toString()];
  if (unit === MINUTE_MS) return rest ? translate("{0} min {1} s", ...both) : translate("{0} min", whole);
  if (unit === HOUR_MS) return rest ? translate("{0} h {1} min", ...both) : translate("{0} h", whole);
  return rest ? translate("{0} d {1} h", ...both) : translate("{0} d", whole);
}

/** A duration without its seconds, and steps of ten seconds at the end, since each step repaints a row. */
function renderExpiry(left: number, translate: Translate): string {
  if (left <= 0) return translate("may have expired");
  if (left <= 90 * SECOND_MS) return translate("TTL ≤ {0} s", `${Math.ceil(left / (10 * SECOND_MS)) * 10}`);
  return translate("TTL {0}", renderDuration(left - (left % MINUTE_MS), translate));
}

function renderTime(value: number, reader: LocaleContext): string {
  const date = new Date(value);
  if (Number.isNaN(date.getTime())) return value.toString();
  return addZone(timeFormat(reader).format(date), value, reader);
}

/** Appends the offset in a form that every field for a time takes. */
function addZone(written: string, value: number, { timeZone, namesZone }: LocaleContext): string {
  if (!namesZone || Number.isNaN(new Date(value).getTime())) return written;
  const create = () => new Intl.DateTimeFormat("en", { timeZone, timeZoneName: "longOffset" });
  const [offset = ""] = /[+-](?!00:00)[\d:]+$/.exec(getOrCreate(times, `zone ${timeZone}`, create).format(value)) ?? [];
  return `${written} UTC${offset}`;
}

function renderTimestamp(value: number, timeZone: string | undefined): string {
  const date = new Date(value);
  if (Number.isNaN(date.getTime())) return value.toString();
  // Swedish writes dates as ISO 8601 does.
  const day = getOrCreate(times, `day ${timeZone}`, () => new Intl.DateTimeFormat("sv", { timeZone }));
  return `${day.format(date)} ${clockFormat(timeZone).format(date)}`;
}

function renderClock(value: number, { now, timeZone }: LocaleContext): string {
  const [today] = renderTimestamp(now, timeZone).split(" ");
  return renderTimestamp(value, timeZone)
    .replace(`${today} `, "")
    .replace(/\.\d+$/, "");
}

function renderAge(value: number, reader: LocaleContext, isShort: boolean): string {
  const passed = reader.now - value;
  if (passed < 0) return renderTime(value, reader);
  if (passed < MINUTE_MS && !isShort) return reader.translate("just now");
  const [unit, ms] = AGE_UNITS.find(([, min]) => passed >= min) ?? (["second", SECOND_MS] as const);
  const amount = Math.floor(passed / ms);
  return isShort ? unitFormat(reader.locale, unit).format(amount) : ageFormat(reader.locale).format(-amount, unit);
}

const AGE_UNITS = [
  ["year", 365 * DAY_MS],
  ["day", DAY_MS],
  ["hour", HOUR_MS],
  ["minute", MINUTE_MS],
] as const;

/**
 * Cached `Intl` formats: creating one takes a hundred times longer than using it, and tables have thousands of numbers.
 */

const numbers = new Map<string, Intl.NumberFormat>();
const times = new Map<string, Intl.DateTimeFormat>();
const ages = new Map<string, Intl.RelativeTimeFormat>();

/** @param digits most digits after the decimal point; Intl's default of three if absent */
const numberFormat = (locale: string, digits?: number): Intl.NumberFormat =>
  getOrCreate(numbers, `${locale} ${digits}`, () => new Intl.NumberFormat(locale, { maximumFractionDigits: digits }));

const timeFormat = ({ locale, timeZone, hourCycle }: LocaleContext): Intl.DateTimeFormat =>
  getOrCreate(
    times,
    `${locale} ${timeZone} ${hourCycle}`,
    () => new Intl.DateTimeFormat(locale, { dateStyle: "medium", timeStyle: "medium", hourCycle, timeZone }),
  );

/** Hours to milliseconds, as logs write them. */
export const clockFormat = (timeZone: string | undefined): Intl.DateTimeFormat =>
  getOrCreate(times, `clock ${timeZone}`, () => new Intl.DateTimeFormat("en-GB", { ...CLOCK, timeZone }));

const CLOCK = {
  hour: "2-digit",
  minute: "2-digit",
  second: "2-digit",
  fractionalSecondDigits: 3,
  hourCycle: "h23",
} as const;

const ageFormat = (locale: string): Intl.RelativeTimeFormat =>
  getOrCreate(ages, locale, () => new Intl.RelativeTimeFormat(locale, { style: "narrow" }));

type AgeUnit = "year" | "day" | "hour" | "minute" | "second";

/** An amount with its unit in the fewest characters: "8h". */
const unitFormat = (locale: string, unit: AgeUnit): Intl.NumberFormat =>
  getOrCreate(
    numbers,
    `${locale} ${unit}`,
    () => new Intl.NumberFormat(locale, { style: "unit", unit, unitDisplay: "narrow" }),
  );

/** Translates a table of messages. The placeholders `{0}` and `{1}` are kept for a webview to fill in. */
export function translateAll<Key extends string>(
  messages: Readonly<Record<Key, string>>,
  { translate }: LocaleContext,
): Record<Key, string> {
  const translated: Record<Key, string> = { ...messages };
  for (const key in translated) translated[key] = translate(messages[key], "{0}", "{1}");
  return translated;
}
