import { Skeleton } from "../shared/controls";
import { COPY_TYPE } from "../shared/fields";
import { type FieldActions, FieldsTable } from "../shared/fields-table";
import type { PanelProps } from "./model";

/** The fields of what the first tab of the page lists. */
export function FieldsTab({ model, state: { taken, status }, frame }: PanelProps) {
  if (!taken?.fieldsView) return status.problem ? null : <Skeleton rows={8} />;
  const actions: FieldActions = {
    showRows: (condition) => model.post({ type: "narrow", condition }),
    copyType: (id) => model.act(COPY_TYPE, id),
    setReading: (reads) => model.post({ type: "readFields", reads }),
    addColumn: (name) => model.addColumn(name),
    ...(frame.filtering === "search" && {
      countBy(path) {
        model.selectFirstTab();
        model.count({ by: [path], onlyDuplicates: false });
      },
    }),
  };
  return <FieldsTable view={taken.fieldsView} words={frame.words} actions={actions} />;
}
