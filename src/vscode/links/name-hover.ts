import { setTimeout as sleep } from "node:timers/promises";
import { type CancellationToken, Hover, l10n, MarkdownString, type Position, Range, type TextDocument } from "vscode";
import { formatAddress } from "../../core/address";
import { shown } from "../../core/bytes";
import { escapeUnits } from "../../core/json/json-escapes";
import { age, plural, text } from "../../core/text";
import { type RecalledName, recallNames } from "../../observer/names/recall-names";
import type { Observer } from "../../observer/observer";
import { findLiteralAt } from "../command-kit/selection";
import { localize, localizeAll } from "../localize";
import { toAbortSignal } from "../notifications";
import { SECTION } from "../settings";
import { describePlace } from "./open-name";

/** How long a hover waits for an open session before it shows what was seen earlier. */
const MAX_WAIT_MS = 300;
const OPEN = `${SECTION}.openName`;

export async function provideNameHover(
  observer: Observer,
  document: TextDocument,
  position: Position,
  token: CancellationToken,
): Promise<Hover | undefined> {
  const literal = findLiteralAt(document, position);
  if (!literal) return undefined;
  const { names, more } = await recallNames(observer, literal, sleep(MAX_WAIT_MS), toAbortSignal(token));
  if (!names.length) return undefined;
  const sections = names.map((name) => formatName(observer, name));
  if (more) sections.push(escapeMarkdown(localize(plural(more, "1 more name matches.", "{0} more names match."))));
  const markdown = new MarkdownString(sections.join("\n\n"));
  markdown.isTrusted = { enabledCommands: [OPEN] };
  return new Hover(markdown, new Range(position.line, literal.start, position.line, literal.end));
}

function formatName(observer: Observer, name: RecalledName): string {
  const facts = localizeAll(name.detail);
  const seen = name.isCurrent ? undefined : localize(text("Last seen {0}; it may be gone since.", age(name.seenAt)));
  // VS Code decodes the arguments twice, and a parenthesis would end the link.
  const json = JSON.stringify([formatAddress(name.address)]).replace(/[%()]/g, escapeUnits);
  const title = escapeMarkdown(l10n.t("Open in Cluster Observer"));
  return [
    `**${escapeMarkdown(name.text)}** · ${escapeMarkdown(describePlace(observer, name))}`,
    ...[facts, seen].flatMap((line) => (line ? escapeMarkdown(line) : [])),
    `[${title}](command:${OPEN}?${encodeURIComponent(json)} "${title}")`,
  ].join("  \n");
}

/** Escapes all punctuation, since `appendText` leaves URLs and entities active. */
const escapeMarkdown = (plain: string): string => shown(plain).replace(/[!-/:-@[-`{-~]/g, "\\$&");
