import { type Address, formatAddress } from "./address";
import { findMapping, withMapping } from "./address-mapping";
import { textWithoutSecrets } from "./secrets/known-secrets";
import {
  type AddressMapping,
  type Argument,
  advise,
  english,
  joinSentences,
  type RenderText,
  render,
  type Text,
  text,
  type Verbatim,
  verbatim,
} from "./text";
import { noteUnexpected } from "./unexpected-errors";

/** The kind of a failure, as far as it matters for what the user can do. */
export type FailureCode =
  | "refused"
  | "unresolvable"
  | "unreachable"
  | "timeout"
  | "closed"
  | "tls"
  | "authentication"
  | "denied"
  | "notFound"
  | "unavailable"
  | "protocol"
  | "tooLarge"
  | "unsupported"
  | "invalid"
  | "forbidden"
  | "changed"
  | "cancelled"
  | "unknown";

/** A document that helps to find the cause of a failure. */
export interface FailureLink {
  /** the title of the button that opens it */
  readonly title: Text;
  readonly address: Address;
}

export interface FailureParts {
  readonly code: FailureCode;
  /** what happened, one sentence that names its subject: "Redis at localhost:6379 refused the connection." */
  readonly what: Text;
  /** the cause in the server's or the system's own words, never holding a secret or a value */
  readonly why?: Text;
  /** what the reader can do: "Start it, or correct the port in profile local." */
  readonly fix?: Text;
  /** true: a change was sent, and it is unknown whether the server has made or will keep it */
  readonly unconfirmed?: boolean;
  /** true: the system itself says that it cannot serve, unlike a proxy, a gateway or a login service */
  readonly outage?: boolean;
  /** true: it is "unsupported" because an option or the address does not fit the call, and not because of the server */
  readonly misuse?: boolean;
  /**
   * What an "authentication" failure means for further attempts. Absent: a server has rejected the connection's login.
   * - "renewable": the secret could not be fetched or has expired, and the next attempt fetches a new one.
   * - "service": only an additional service, such as a schema registry, has rejected its own login.
   */
  readonly login?: "renewable" | "service";
  /** the field of the connection to correct, which Test Connection offers to edit, as a denied edit does for "user" */
  readonly field?: string;
  readonly link?: FailureLink;
  /** the address map to offer. It is attached to `what`, so that a gap or finding with that sentence has it too. */
  readonly mapping?: AddressMapping;
  readonly cause?: unknown;
}

/** The only kind of error that leaves a system's folder. */
export class Failure extends Error implements FailureParts {
  readonly code: FailureCode;
  readonly what: Text;
  readonly why?: Text;
  readonly fix?: Text;
  readonly unconfirmed: boolean;
  readonly outage: boolean;
  readonly misuse: boolean;
  readonly login?: FailureParts["login"];
  readonly field?: string;
  readonly link?: FailureLink;
  readonly mapping?: AddressMapping;

  constructor({
    code,
    cause,
    field,
    link,
    login,
    unconfirmed = false,
    outage = false,
    misuse = false,
    ...parts
  }: FailureParts) {
    const reader = english();
    const mapping = parts.mapping ?? findMapping(parts.what, parts.why, parts.fix);
    const what = withMapping(textWithoutSecrets(parts.what), mapping);
    const why = parts.why && textWithoutSecrets(parts.why);
    const fix = parts.fix && textWithoutSecrets(parts.fix);
    super(
      paragraph({ what, why, fix }, (part) => render(part, reader)),
      { cause },
    );
    this.name = "Failure";
    this.code = code;
    this.what = what;
    this.why = why;
    this.fix = fix;
    this.field = field;
    this.link = link;
    this.login = login;
    this.mapping = mapping;
    this.unconfirmed = unconfirmed;
    this.outage = outage;
    this.misuse = misuse;
    if (why && !BEFORE_DATA.has(code)) rememberQuotes(why);
  }
}

const UNANSWERED: ReadonlySet<FailureCode> = new Set([
  "refused",
  "unresolvable",
  "unreachable",
  "timeout",
  "closed",
  "tls",
]);

/** Failures that occur before a server or a library looks at stored data. */
const BEFORE_DATA: ReadonlySet<FailureCode> = new Set([...UNANSWERED, "authentication", "denied"]);

/** The words of servers and libraries in failures. They are known by identity, since a failure may become part of a gap. */
const quotes = new WeakSet<Verbatim>();

function rememberQuotes(part: Argument): void {
  if (typeof part !== "object") return;
  if ("verbatim" in part) quotes.add(part);
  else if ("args" in part) part.args.forEach(rememberQuotes);
}

/** The words of a library about stored data, outside of a failure. */
export function quote(words: string): Verbatim {
  const part = verbatim(words);
  quotes.add(part);
  return part;
}

/** Whether a text has the words of a server or a library, which may repeat a stored value: "Failed to parse number '…'". */
export const mayQuoteData = (part: Verbatim): boolean => quotes.has(part);

/** Wraps an error that is not a `Failure`, which is a bug of this extension, and logs its stack. */
export function unexpected(error: unknown, what: Text = text("An unexpected error occurred.")): Failure {
  const failure = new Failure({ code: "unknown", what, why: verbatim(errorMessage(error)), cause: error });
  // A thrown string has no stack and no identity, so its failure is noted instead.
  noteUnexpected(error instanceof Object ? error : failure);
  return failure;
}

export function nothingAt(address: Address): Failure {
  const what = text("Nothing was found at {0}.", formatAddress(address));
  return new Failure({
    code: "notFound",
    what,
    fix: advise(text("It may have been deleted. Refresh the view."), {
      outside: "Check the address: list and search give the exact ones.",
    }),
  });
}

export function notAnAddress(given: string): Failure {
  return new Failure({
    code: "invalid",
    what: text("“{0}” is not an address.", given),
    fix: text("An address looks like {0}.", "cluster://local/redis/0/app:user:42"),
  });
}

/** What happened, why and what to do as one paragraph. Adds full stops, which messages of servers often lack. */
export function paragraph(
  { what, why, fix }: Pick<FailureParts, "what" | "why" | "fix">,
  words: (part: Text) => string,
): string {
  const sentences = [what, why, fix].map((part) => (part ? words(part).trim() : "")).filter(Boolean);
  return sentences
    .map((sentence, index) => (index < sentences.length - 1 ? endSentence(sentence) : sentence))
    .join(" ");
}

/** The same failure, with its `message` in the words of a renderer. */
export function renderFailure(failure: Failure, renderText: RenderText): Failure {
  const finish = (part: Text) => verbatim(renderText(part));
  const { code, what, why, fix, unconfirmed, outage, misuse, login, field, cause } = failure;
  const parts = { what: finish(what), why: why && finish(why), fix: fix && finish(fix) };
  return new Failure({ code, unconfirmed, outage, misuse, login, field, cause, ...parts });
}

/** What happened and why, without the fix. */
export const formatReason = ({ what, why }: Failure): Text => (why ? joinSentences(what, why) : what);

export const endSentence = (sentence: string): string =>
  /[\p{P}]$/u.test(sentence) && !/[)\]}"'”’]$/u.test(sentence) ? sentence : `${sentence}.`;

export function isFailure(error: unknown): error is Failure {
  return error instanceof Failure;
}

export const asFailure = (error: unknown): Failure => (isFailure(error) ? error : unexpected(error));

export function hasCode(error: unknown, code: FailureCode): boolean {
  return isFailure(error) && error.code === code;
}

/**
 * For `catch`: returns a failure as a value, so that the rest can still be shown. Rethrows any other error, and
 * everything once the signal is aborted.
 */
export const orFailure =
  (signal: AbortSignal) =>
  (error: unknown): Failure => {
    if (signal.aborted || !isFailure(error)) throw error;
    return error;
  };

/** For `catch`: turns a failure "notFound" into undefined. */
export function orNothing(error: unknown): undefined {
  if (!hasCode(error, "notFound")) throw error;
}

/** For `catch` after an optional call: turns any failure into undefined, except a cancellation. */
export function orUnknown(error: unknown): undefined {
  if (hasCode(error, "cancelled")) throw error;
}

export const errorMessage = (error: unknown): string => (error instanceof Error ? error.message : String(error));

/** Whether the server did not answer at all, so that further requests on this connection would fail as well. */
export const isUnanswered = (error: unknown): boolean => isFailure(error) && UNANSWERED.has(error.code);

/** Whether a failure concerns the whole connection and not just one item in it. */
export const isBroken = (failure: Failure): boolean =>
  isUnanswered(failure) || failure.code === "authentication" || failure.code === "protocol";

/** The failure to report for several servers: a rejected login or setting explains more than a missing response. */
export const pickBestFailure = (failures: readonly Failure[]): Failure | undefined =>
  failures.find((failure) => !isUnanswered(failure)) ?? failures[0];

const OUTCOME_UNKNOWN: ReadonlySet<FailureCode> = new Set([
  "timeout",
  "closed",
  "cancelled",
  "unreachable",
  "protocol",
]);

/** Whether the server may have executed the request although no answer arrived. */
export const isOutcomeUnknown = (error: unknown): boolean => isFailure(error) && OUTCOME_UNKNOWN.has(error.code);

export const expiredCursor = (): Failure =>
  new Failure({
    code: "invalid",
    what: text("This cursor is invalid or has expired."),
    fix: text("Repeat the call without a cursor."),
  });
