// The top of every page, as data. The host sends each word in the user's language.

export type Tone = "ok" | "info" | "warning" | "error" | "muted";

export interface Action {
  readonly id: string;
  readonly label: string;
  /** A codicon's name. */
  readonly icon?: string;
  /** The tooltip of a labelled button. */
  readonly title?: string;
  /** True: a double click on a row runs it. */
  readonly isDefault?: boolean;
  /** True: the menu of a row lists it in its submenu. */
  readonly isRare?: boolean;
  /** True: the Delete key runs it on the active row. It must ask for confirmation. */
  readonly isDelete?: boolean;
  /** True: the details show it as a labelled button. Other actions are icons beside their title, or in its menu. */
  readonly hasLabel?: boolean;
  /** True: its button stands out. A page has one such button at a time. */
  readonly isPrimary?: boolean;
}

/** What a page shows, and what can be done with it as a whole. Its actions are sent with an empty row ID. */
export interface Heading {
  /** The subject's own name, such as a topic or a key. */
  readonly name: string;
  /** Links to the directories above it, beginning with the root. */
  readonly parents?: readonly Action[];
  /** A codicon's name. */
  readonly icon: string;
  /** What the subject is, or where: "Topic", "List". */
  readonly badge?: string;
  /** The profiles whose data it shows. The frame adds them, so a page does not. */
  readonly profiles?: readonly ProfileChip[];
  /** Up to five, the most important first. */
  readonly facts: readonly Fact[];
  /** An arrow beside the name, which chooses another subject. */
  readonly switcher?: Action;
  readonly primary?: Action;
  /** Up to two icons after the primary button, or labelled buttons with `hasLabel`. */
  readonly buttons?: readonly Action[];
  /** The first entries of the “…” menu. */
  readonly menu?: readonly Action[];
}

/** The action that a click on a profile's chip sends. */
export const SWITCH_PROFILE = "switchProfile";

export interface ProfileChip {
  readonly name: string;
  /** "read-only", or "production · editable". */
  readonly access: string;
  /** The name of a chart color of the theme. */
  readonly color?: string;
  readonly isProduction?: boolean;
  /** The tooltip of a chip that can be clicked. */
  readonly switchLabel?: string;
}

/** A short phrase around an emphasized value: "Kept for **7 days**". */
export interface Fact {
  /** The phrase, in which `{0}` stands for the value. Without a value, it is shown as it is. */
  readonly text: string;
  /** A text, or the running time until or since a moment, in milliseconds since 1970 on the host's clock. */
  readonly value?: string | { readonly until: number } | { readonly since: number };
  /** Present if the fact is trouble, or says that the page is partial. A short page never hides such a fact. */
  readonly tone?: Tone;
  /** True: a short page keeps it beside the facts that have a tone. */
  readonly isEssential?: boolean;
  /** The tooltip. */
  readonly title?: string;
  /** An icon after the phrase, such as a pencil. */
  readonly action?: Action;
}

/** The sides of a page's subject. */
export interface Tabs {
  readonly all: readonly Tab[];
  /** The ID of the tab whose content is shown. */
  readonly selected: string;
  /** True: all tabs show the same rows, so the filter stays when another is chosen. */
  readonly sharesFilter?: boolean;
}

export interface Tab {
  readonly id: string;
  readonly label: string;
  /** Formatted for the user; absent while it is unknown. */
  readonly count?: string;
  /** Present if the trouble is in this tab. Its label is the tooltip: "1 group is stalled". */
  readonly trouble?: { readonly tone: "warning" | "error"; readonly label: string };
}
