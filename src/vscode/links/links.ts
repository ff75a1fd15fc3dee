import { setImmediate as nextTurn } from "node:timers/promises";
import {
  commands,
  type Disposable,
  DocumentLink,
  l10n,
  languages,
  Range,
  type TerminalLink,
  type TerminalLinkProvider,
  Uri,
  window,
  workspace,
} from "vscode";
import { type Address, parseAddress, root } from "../../core/address";
import { findSystem, systems } from "../../systems/index";
import { type Command, pickConnection } from "../command-kit/command";
import { inform } from "../notifications";
import type { Services } from "../services";
import { SECTION } from "../settings";
import { findLinks, type LinkRule, type LinkTarget } from "./found-links";
import { MAX_LINES_AT_ONCE, UserPatterns } from "./user-patterns";

/** Shows an address in its view, and opens it if it is a document. */
export type Show = (address: Address) => Promise<void>;

const OPEN_LINK = "openLink";
/**
 * lines of an opened log that are searched for links
 * @limit Views | Lines of a log that get links | {count}
 */
const MAX_LINES = 20_000;

export const linkCommands = (services: Services, show: Show): Record<string, Command> => ({
  [OPEN_LINK]: async (target: LinkTarget) => {
    const address = "address" in target ? parseAddress(target.address) : await addressOfTyped(services, target);
    if (address) await show(address);
  },
});

/** The target of a link in a document. VS Code decodes the query once more, which would change a `%` in an address. */
export const toLinkUri = (target: LinkTarget): Uri =>
  Uri.from({ scheme: "command", path: `${SECTION}.${OPEN_LINK}`, query: encodeURIComponent(JSON.stringify([target])) });

interface ClusterTerminalLink extends TerminalLink {
  readonly to: LinkTarget;
}

/** Finds addresses and names of records in terminals and in opened logs. */
export function registerLinks(): readonly Disposable[] {
  const tooltip = l10n.t("Open in Cluster Observer");
  const patterns = new UserPatterns(reportStopped);
  const find = (lines: readonly string[]) => findLinks(lines, systems, readRules(), patterns);
  const terminals: TerminalLinkProvider<ClusterTerminalLink> = {
    provideTerminalLinks: ({ line }) =>
      find([line])
        .flat()
        .map(({ start, length, to }) => ({ startIndex: start, length, tooltip, to })),
    handleTerminalLink: ({ to }) => void commands.executeCommand(`${SECTION}.${OPEN_LINK}`, to),
  };
  return [
    window.registerTerminalLinkProvider(terminals),
    languages.registerDocumentLinkProvider([{ language: "log" }, { pattern: "**/*.log" }], {
      async provideDocumentLinks(document, token) {
        const links: DocumentLink[] = [];
        const countLines = () => (token.isCancellationRequested ? 0 : Math.min(MAX_LINES, document.lineCount));
        for (let first = 0; first < countLines(); first += MAX_LINES_AT_ONCE) {
          const count = Math.min(MAX_LINES_AT_ONCE, countLines() - first);
          const lines = Array.from({ length: count }, (_, at) => document.lineAt(first + at).text);
          for (const [at, found] of find(lines).entries())
            for (const { start, length, to } of found) {
              const link = new DocumentLink(new Range(first + at, start, first + at, start + length), toLinkUri(to));
              link.tooltip = tooltip;
              links.push(link);
            }
          await nextTurn();
        }
        return links;
      },
    }),
  ];
}

/** Only the user's own rules: a pattern of a workspace could keep the extension host busy. */
const readRules = (): readonly LinkRule[] =>
  workspace.getConfiguration(SECTION).inspect<readonly LinkRule[]>("links")?.globalValue ?? [];

function reportStopped(pattern: string): void {
  void inform(
    l10n.t(
      "The pattern {0} in the setting {1} is too slow, and is not used until you change it or reload the window. Avoid a repetition inside another one.",
      pattern,
      `${SECTION}.links`,
    ),
  );
}

/** `orders-2@1042` says nothing of the cluster: asks for it if there are several. */
async function addressOfTyped(
  { observer }: Services,
  { system, way, typed }: Extract<LinkTarget, { readonly typed: string }>,
): Promise<Address | undefined> {
  const { title = system, goTo = [] } = findSystem(system) ?? {};
  const list = () => observer.connections().filter((connection) => connection.system === system);
  const none = l10n.t("No profile has a connection to {0} yet.", title);
  const connection = await pickConnection(list, { title: typed, none });
  if (!connection) return undefined;
  const top = root(connection.profile, connection.connection);
  const parsed = goTo.find(({ id }) => id === way)?.parse(typed, top, observer.connection(top)?.values);
  return parsed && "path" in parsed ? parsed : undefined;
}
