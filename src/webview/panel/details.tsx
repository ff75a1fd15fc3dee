import type { ComponentChildren } from "preact";
import { ActionButton, IconButton, Skeleton } from "../shared/controls";
import { hasIcon } from "../shared/icons";
import { MoreButton } from "../shared/menu";
import { visibleText } from "../shared/text";
import { usePanel } from "./hooks";
import type { BoundAction } from "./item-actions";
import { arrangeMenu } from "./item-menu";
import { cellText } from "./lines";
import type { DetailsMessage } from "./model";
import type { Row } from "./protocol/table";
import { Sections } from "./sections";

interface DetailsProps {
  /** the draggable edge */
  readonly sash: ComponentChildren;
  /** absent if the row no longer exists or has not arrived yet */
  readonly row: Row | undefined;
  readonly message: DetailsMessage | undefined;
  /** The actions that the row shares with the tree. */
  readonly itemActions: readonly BoundAction[];
  readonly onClose: () => void;
  readonly onAction: (action: string, row: string) => void;
}

/** Further actions are in a menu, so that the title keeps its room. */
const MAX_ICONS = 3;

/** The pane of the open row. */
export function Details({ sash, row, message, itemActions, onClose, onAction }: DetailsProps) {
  const { words, actions } = usePanel();
  const title = message?.title ?? cellText(Object.values(row?.cells ?? {})[0]);
  const offered = (message?.actions ?? [])
    .flatMap((id) => actions.get(id) ?? [])
    .map((action) => ({ ...action, onPick: () => message && onAction(action.id, message.row) }));
  const labelled = offered.filter(({ hasLabel }) => hasLabel);
  const plain = offered.filter(({ hasLabel }) => !hasLabel);
  const shared = itemActions.filter(({ id }) => !offered.some((own) => own.id === id));
  // Copy Value follows Open. The edits get an icon only if the page's own actions leave room.
  const reads = plain[0]?.isDefault ? shared.filter(({ isEdit }) => !isEdit) : [];
  const icons = [...new Set([...plain.slice(0, 1), ...reads, ...plain, ...shared])]
    .filter(({ icon }) => hasIcon(icon))
    .slice(0, MAX_ICONS);
  const others = [
    ...plain.filter((action) => !icons.includes(action)),
    ...arrangeMenu(
      shared.filter((action) => !icons.includes(action)),
      words.more,
    ),
  ];
  return (
    <section class="details" aria-label={words.details}>
      {sash}
      <div class="details-head">
        <h2 class="text" title={title}>
          {visibleText(title)}
        </h2>
        {icons.map(({ id, icon = "", label, onPick }) => (
          <IconButton key={id} icon={icon} label={label} onPress={onPick} />
        ))}
        {others.length ? <MoreButton label={words.rowActions} items={others} /> : null}
        <IconButton icon="close" label={words.close} onPress={onClose} />
      </div>
      {labelled.length ? (
        <div class="details-actions">
          {labelled.map((action) => (
            <ActionButton key={action.id} action={action} onPress={action.onPick} />
          ))}
        </div>
      ) : null}
      {message ? (
        <Sections sections={message.sections} onAction={onAction} />
      ) : (
        <Skeleton rows={8}>{row ? words.waiting : undefined}</Skeleton>
      )}
    </section>
  );
}
