import { useLayoutEffect } from "preact/hooks";
import { Skeleton } from "../shared/controls";
import { type FieldActions, FieldsTable } from "../shared/fields-table";
import { visibleText } from "../shared/text";
import { CountNotes } from "./count-status";
import { pickFilter } from "./filter";
import type { TableProps } from "./model";

/** The fields of the matching rows, and below them the facts of the file. They are read while the tab is shown. */
export function FieldsTab({ model, state, frame, selectRowsTab }: TableProps & { readonly selectRowsTab: () => void }) {
  const { fields } = state;
  const filter = pickFilter(state.search);
  // The facts are new whenever the file was read again.
  useLayoutEffect(() => {
    model.send({ type: "fields", ...filter, action: "show" });
    return () => model.send({ type: "fields", ...filter, action: "hide" });
  }, [JSON.stringify(filter), frame.facts]);
  if (!fields) return <Skeleton rows={8} />;
  const actions: FieldActions = {
    showRows(condition) {
      model.narrow(condition);
      selectRowsTab();
    },
    countBy(path) {
      model.count({ by: [path], onlyDuplicates: false });
      selectRowsTab();
    },
    copyType: (id) => model.send({ type: "copyType", id }),
    setReading: (reads) => model.send({ type: "fields", ...filter, action: reads ? "rest" : "stop" }),
  };
  return (
    <div class="list">
      <CountNotes counted={fields} />
      {fields.view ? (
        <FieldsTable view={fields.view} words={frame.words} actions={actions}>
          <dl class="facts data-facts">
            {frame.facts.map(({ label, value }) => (
              <div key={label}>
                <dt>{label}</dt>
                <dd>{visibleText(value)}</dd>
              </div>
            ))}
          </dl>
        </FieldsTable>
      ) : null}
    </div>
  );
}
