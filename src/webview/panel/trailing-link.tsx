import type { Sentence } from "./protocol/sections";

interface TrailingLinkProps extends Pick<Sentence, "link"> {
  readonly onAction: (action: string, row: string) => void;
}

/** The link after a sentence, if it has one. */
export function TrailingLink({ link, onAction }: TrailingLinkProps) {
  return link ? (
    <button type="button" class="link after-text" onClick={() => onAction(link.action, link.row)}>
      {link.label}
    </button>
  ) : null;
}
