import { l10n, type QuickPickItem, window } from "vscode";
import { type Address, child } from "../../../../../core/address";
import type { EditPlan } from "../../../../../core/contract/edit";
import type { SearchHit } from "../../../../../core/contract/search";
import type { ImportOptions } from "../../../../../core/contract/transfer";
import { hasCode, isFailure } from "../../../../../core/failure";
import { classifyName } from "../../../../../core/frameworks/dead-letters";
import { text } from "../../../../../core/text";
import { withCopyPlan } from "../../../../../observer/edits/transfer/copy-items";
import type { Selection } from "../../../../../observer/edits/transfer/export-items";
import { findSystem } from "../../../../../systems/index";
import { pickDestination } from "../../../../edits/allow-editing";
import type { FeatureContext } from "../../../frame/context";
import type { PlacesSnapshot } from "../reading/snapshot";
import { findDeadLetter } from "../rows/dead-letters";

const SENDING = { id: "send", title: text("Send Again") };

interface SendTarget extends NonNullable<ImportOptions["sendAgain"]> {
  /** absent: each record's own or original topic */
  readonly topic?: string;
}

/** Sends matches of a search again. Each connection has a plan of its own. @param checked absent: all matches */
export async function sendMatches(
  context: FeatureContext,
  { places, hits, selectMatches }: PlacesSnapshot,
  checked?: readonly SearchHit[],
): Promise<void> {
  const sources = checked ?? places.filter(({ hits }) => hits.some(({ item }) => item.facts.has("offset")));
  const addresses = sources.map(({ address }) => address);
  for (const [first, ...others] of Map.groupBy(addresses, (one) => context.services.observer.connection(one)).values())
    if (first && selectMatches)
      await sendAgain(context, { ...(!checked && selectMatches(first)), places: [first, ...others] }, checked ?? hits);
}

/**
 * Sends records again: to the topic they are in, to the one that a dead letter comes from, or to another one.
 * @param known those of the records that have been read. Without them, the topic's name tells whether it has dead letters.
 */
export async function sendAgain(
  context: FeatureContext,
  selection: Selection,
  known?: readonly SearchHit[],
): Promise<void> {
  const { observer, profiles } = context.services;
  const own = observer.connection(selection.places[0]);
  const title = l10n.t("Send Again");
  if (!own) return;
  // The connection that the records come from is the first to choose.
  const list = () =>
    observer
      .connections()
      .filter(({ system }) => system === own.system)
      .sort((one, other) => Number(other === own) - Number(one === own));
  const none = l10n.t("No profile has a connection to {0} yet.", findSystem(own.system)?.title ?? own.system);
  const connection = await pickDestination(profiles, list, { title, none });
  if (!connection) return;
  const areDead =
    known?.some(findDeadLetter) ?? classifyName({ path: selection.places[0].path[1] ?? "" }) === "certain";
  let to = await askTarget(title, areDead);
  while (to) {
    try {
      return await send(context, selection, connection, to);
    } catch (error) {
      if (to.topic === undefined || !isFailure(error) || error.unconfirmed || hasCode(error, "cancelled")) throw error;
      // Nothing was sent, so the typed topic is offered for correction.
      context.report(error);
      to = await askTopic(title, to.topic);
    }
  }
}

/** If some records were sent before, the confirmation offers to go on without them. */
async function send(context: FeatureContext, selection: Selection, connection: Address, to: SendTarget): Promise<void> {
  const { observer, sentRecords } = context.services;
  const target = to.topic === undefined ? connection : child(connection, "topics", to.topic);
  const history = sentRecords.openHistory(selection.places[0], connection);
  let sendsOthers = false;
  const offerSkip = ({ repeats }: EditPlan) =>
    repeats && {
      title: { single: l10n.t("Skip It"), all: l10n.t("Skip Them"), some: l10n.t("Skip Those Sent…") }[repeats],
      async run() {
        sendsOthers = repeats === "some";
      },
    };
  await withCopyPlan(observer, selection, target, { sendAgain: { ...to, history } }, (planner) =>
    context.editor.runPlan(SENDING, connection, planner, offerSkip),
  );
  if (sendsOthers) await send(context, selection, connection, { ...to, skipsSent: true });
}

/** Opens a record as a draft. */
export async function editAndResend({ services, editor }: FeatureContext, { address }: SearchHit): Promise<void> {
  const edits = findSystem(services.observer.connection(address)?.system ?? "")?.edits;
  const edit = edits?.find(({ id }) => id === "editAndResend");
  if (edit) await editor.run(edit, [address]);
}

type TargetItem = QuickPickItem & { readonly to?: SendTarget };

async function askTarget(title: string, areDeadLetters: boolean): Promise<SendTarget | undefined> {
  const same: TargetItem = { label: l10n.t("To the same topic"), to: {} };
  const original: TargetItem[] = [
    {
      label: l10n.t("To the original topic, as a first attempt"),
      detail: l10n.t("Removes retry and error headers, so that Spring retries the records again."),
      to: { returnsAs: "firstAttempt" },
    },
    {
      label: l10n.t("To the original topic"),
      detail: l10n.t("For dead letters: the topic is read from a header."),
      to: { returnsAs: "unchanged" },
    },
  ];
  const other: TargetItem = { label: l10n.t("To another topic…") };
  const items = areDeadLetters ? [...original, same, other] : [same, ...original, other];
  const chosen = await window.showQuickPick(items, { title, ignoreFocusOut: true });
  return chosen && (chosen.to ?? askTopic(title));
}

async function askTopic(title: string, value?: string): Promise<SendTarget | undefined> {
  const topic = await window.showInputBox({
    title,
    value,
    ignoreFocusOut: true,
    prompt: l10n.t("Topic name"),
  });
  return topic?.trim() ? { topic: topic.trim() } : undefined;
}
