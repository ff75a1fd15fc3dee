import { useLayoutEffect } from "preact/hooks";
import { Body, type BodyProps } from "../data/body";
import { listMenuItems } from "../data/header";
import type { KeptView } from "../data/kept-view";
import { useModelState } from "../shared/hooks";
import type { MenuItem } from "../shared/menu";

/** The content of a tab that shows the rows or the fields of the table editor. */
export function GridTab({ showsFields, ...props }: BodyProps & { readonly showsFields: boolean }) {
  useLayoutEffect(() => props.view.model.showFields(showsFields), [props.view, showsFields]);
  useLayoutEffect(() => props.view.show(), [props.view]);
  return <Body {...props} />;
}

/** The grid's entries in the page's “…” menu. */
export function useGridItems({ model }: KeptView): readonly MenuItem[] {
  const state = useModelState(model);
  const items = state.frame ? listMenuItems({ model, state, frame: state.frame }) : [];
  return items.map((item, at) => ({ ...item, startsGroup: at === 0 }));
}
