import { l10n, type QuickPickItem, window } from "vscode";
import type { SendTarget, SentRecord } from "../../../core/contract/edit";
import type { SearchHit } from "../../../core/contract/search";
import { hasCode, isFailure } from "../../../core/failure";
import { groupBy } from "../../../core/group-by";
import { sentRecord } from "../../../observer/edits/sent-record";
import { findSystem } from "../../../systems/index";
import { pickEditableConnection } from "../../edits/allow-editing";
import type { FeatureContext } from "../context";

/** Sends records again: to the topic they are in, to the one that a dead letter comes from, or to another one. */
export async function sendAgain(
  { services: { observer, profiles }, editor, report }: FeatureContext,
  hits: readonly SearchHit[],
): Promise<void> {
  const found = hits.filter(({ item }) => item.facts.has("offset"));
  const [first] = found;
  const own = first && observer.connection(first.address);
  const title = l10n.t("Send Again");
  if (!own) return;
  // The connection that the records come from is the first to choose.
  const list = () =>
    observer
      .connections()
      .filter(({ system }) => system === own.system)
      .sort((one, other) => Number(other === own) - Number(one === own));
  const none = l10n.t("No profile has a connection to {0} yet.", findSystem(own.system)?.title ?? own.system);
  const connection = await pickEditableConnection(profiles, list, { title, none });
  if (!connection) return;
  let to = await askTarget(title);
  while (to) {
    try {
      return await editor.send(connection, await readRecords(observer, found), to);
    } catch (error) {
      if (to.to !== "topic" || !isFailure(error) || error.unconfirmed || hasCode(error, "cancelled")) throw error;
      // Nothing was sent, so the typed topic is offered for correction.
      report(error);
      to = await askTopic(title, to.topic);
    }
  }
}

/** Opens a record as a draft for its own topic. */
export async function editAndResend({ services, editor }: FeatureContext, { address }: SearchHit): Promise<void> {
  const edits = findSystem(services.observer.connection(address)?.system ?? "")?.edits;
  const edit = edits?.find(({ id }) => id === "editAndResend");
  if (edit) await editor.run(edit, [address]);
}

/** One search may have hits in several connections. */
async function readRecords(
  observer: FeatureContext["services"]["observer"],
  hits: readonly SearchHit[],
): Promise<readonly SentRecord[]> {
  const { signal } = new AbortController();
  const records: SentRecord[] = [];
  for (const own of groupBy(hits, ({ address }) => observer.connection(address)).values()) {
    const origin = own[0] && (await observer.recordOrigin(own[0].address, signal));
    if (origin) for (const hit of own) records.push(sentRecord(hit, origin));
  }
  return records;
}

async function askTarget(title: string): Promise<SendTarget | undefined> {
  const items: (QuickPickItem & { readonly to: SendTarget["to"] })[] = [
    { label: l10n.t("To the same topic"), to: "own" },
    {
      label: l10n.t("To the original topic"),
      detail: l10n.t("For dead letters: the topic is read from a header."),
      to: "original",
    },
    { label: l10n.t("To another topic…"), to: "topic" },
  ];
  const chosen = await window.showQuickPick(items, { title, ignoreFocusOut: true });
  if (chosen?.to !== "topic") return chosen && { to: chosen.to };
  return askTopic(title);
}

async function askTopic(title: string, value?: string): Promise<SendTarget | undefined> {
  const topic = await window.showInputBox({
    title,
    value,
    ignoreFocusOut: true,
    prompt: l10n.t("Topic name"),
  });
  return topic?.trim() ? { to: "topic", topic: topic.trim() } : undefined;
}
