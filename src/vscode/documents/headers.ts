import { type Command, type Disposable, EventEmitter, l10n, type Uri, window } from "vscode";
import { formatAddress, SCHEME } from "../../core/address";
import { BoundedMap } from "../../core/collections/bounded-map";
import type { Edit } from "../../core/contract/edit";
import type { Node } from "../../core/contract/system";
import { TABLE_FORMATS } from "../../decoders/file-kind";
import type { Sessions } from "../../observer/sessions";
import { findSystem } from "../../systems/index";
import { localize, localizeAll } from "../localize";
import type { NodeRow } from "../tree/rows";
import { addressOfUri, sourceUri } from "../uris";
import type { DocumentCache } from "./document-cache";
import type { Following } from "./following";
import { canBeSaved } from "./savable";

const MAX_NODES = 500;
/** Interval at which a time to live counts down, without a request. */
const TICK_MS = 2_000;

/** The facts and edits in the line above a value, a record or a file. They come from the requests that opened it. */
export class DocumentHeaders implements Disposable {
  private readonly changed = new EventEmitter<void>();
  readonly onDidChange = this.changed.event;
  /** By address. A node is undefined while it is requested, and if that has failed. */
  private readonly nodes = new BoundedMap<string, Node | undefined>(MAX_NODES);
  private readonly timer = setInterval(() => this.update(), TICK_MS);
  private readonly subscription: Disposable;
  private visibleFacts = "";

  constructor(
    private readonly sessions: Sessions,
    private readonly documents: DocumentCache,
    private readonly following: Pick<Following, "needsTrace">,
  ) {
    this.subscription = documents.onDidRead(() => this.update());
  }

  remember(uri: Uri, node: Node | undefined): void {
    this.nodes.set(toKey(uri), node);
    this.update();
  }

  describe(uri: Uri): string | undefined {
    const source = sourceUri(uri);
    if (source && this.documents.isDeleted(source)) return l10n.t("No longer on the server. This is its last content.");
    const node = source && this.findValueNode(source);
    return localizeAll((source && this.documents.part(source)?.facts) ?? node?.detail);
  }

  /** The link that reads a document again after the server has changed it. */
  listUpdate(uri: Uri): readonly Command[] {
    const source = sourceUri(uri);
    if (!source || !this.documents.isOutdated(source) || this.documents.isDeleted(source)) return [];
    const title = `$(refresh) ${l10n.t("Changed on the server. Refresh")}`;
    return [{ title, command: "clusterObserver.refreshDocument", arguments: [uri] }];
  }

  listFollow(uri: Uri): readonly Command[] {
    const title = `$(play) ${l10n.t("Live")}`;
    const tooltip = l10n.t(
      "On this server, each read marks the key as recently used, or is logged as a refused command.",
    );
    return this.following.needsTrace(uri)
      ? [{ title, tooltip, command: "clusterObserver.follow", arguments: [uri] }]
      : [];
  }

  /** The commands of the row's menu that change, expire and delete it. */
  listEdits(uri: Uri): readonly Command[] {
    const source = sourceUri(uri);
    const node = source && this.findValueNode(source);
    const connection = node && this.sessions.connection(node.address);
    if (!connection || this.documents.isDeleted(source)) return [];
    const row: NodeRow = { type: "node", node, parent: { type: "connection", connection } };
    const part = uri.scheme === SCHEME ? this.documents.part(uri) : undefined;
    const takesTyping = part !== undefined && canBeSaved(part);
    return (findSystem(connection.system)?.edits ?? [])
      .filter((edit) => edit.on.includes(node.kind) && isInHeader(edit) && !(edit.opens === "document" && takesTyping))
      .map(({ id, title }) => ({
        title: id === "setTtl" ? l10n.t("Set TTL…") : localize(title),
        command: `clusterObserver.${connection.system}.${id}`,
        arguments: [row],
      }));
  }

  /** The link to the table of a text file whose name says that it has rows, such as a CSV file. */
  listTable(uri: Uri): readonly Command[] {
    const source = sourceUri(uri);
    if (!source || !this.findValueNode(source)?.tabular) return [];
    const [, ...endings] = source.path.toLowerCase().split("/").at(-1)?.split(".") ?? [];
    if (!TABLE_FORMATS.some((format) => format.endings.some((ending) => endings.includes(ending)))) return [];
    const whole = source.with({ query: "", fragment: "" });
    return [{ title: l10n.t("Open as Table"), command: "clusterObserver.openAsTable", arguments: [whole] }];
  }

  /** Reports and other generated documents have no header. */
  private findValueNode(source: Uri): Node | undefined {
    const node = this.nodes.get(toKey(source));
    return node?.hasBytes || node?.copyable ? node : undefined;
  }

  /** Finds the node of a decoded document or hex dump that was opened without its exact document, as after a reload. */
  async load(uri: Uri): Promise<void> {
    const source = sourceUri(uri);
    if (!source || uri.scheme === SCHEME || this.nodes.has(toKey(source))) return;
    this.nodes.set(toKey(source), undefined);
    // The document itself reports a failure.
    const node = await this.sessions.find(addressOfUri(source), new AbortController().signal).catch(() => undefined);
    if (!node) return;
    this.remember(source, node);
    this.changed.fire();
  }

  /** Redraws only after a change, because VS Code loses a click on a link that it is redrawing. */
  private update(): void {
    const facts = window.visibleTextEditors
      .map(
        ({ document: { uri } }) =>
          `${this.listUpdate(uri).length} ${this.listFollow(uri).length} ${this.describe(uri)}`,
      )
      .join("\n");
    if (facts === this.visibleFacts) return;
    this.visibleFacts = facts;
    this.changed.fire();
  }

  dispose(): void {
    clearInterval(this.timer);
    for (const one of [this.subscription, this.changed]) one.dispose();
  }
}

const toKey = (source: Uri): string => formatAddress({ ...addressOfUri(source), part: undefined });

const isInHeader = ({ id, opens, key }: Edit): boolean => opens === "document" || id === "setTtl" || key === "delete";
