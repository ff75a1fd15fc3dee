import type { ComponentChildren } from "preact";
import { Code } from "../shared/code";
import { IconButton } from "../shared/controls";
import { figure, fill, visibleText } from "../shared/text";
import type { DataModel, DataState } from "./model";
import type { DataFrame } from "./protocol";

interface SideProps {
  readonly model: DataModel;
  readonly side: NonNullable<DataState["side"]>;
  readonly frame: DataFrame;
  /** the draggable edge */
  readonly sash: ComponentChildren;
  readonly onClose: () => void;
}

/** The pane beside the table: a whole row, or the schema. */
export function Side({ model, side, frame, sash, onClose }: SideProps) {
  const { words, locale } = frame;
  const isRow = side.kind === "row";
  const title = isRow ? fill(words.row, figure(side.index + 1, locale)) : words.schema;
  return (
    <section class="details" aria-label={title}>
      {sash}
      <div class="details-head">
        <h2>{title}</h2>
        {isRow ? (
          <IconButton
            icon="copy"
            label={words.copyRow}
            onPress={() => model.send({ type: "copy", index: side.index })}
          />
        ) : null}
        {!isRow && frame.hasSchema ? (
          <IconButton icon="go-to-file" label={words.openSchema} onPress={() => model.send({ type: "schema" })} />
        ) : null}
        <IconButton icon="close" label={words.close} onPress={onClose} />
      </div>
      <div class="scroller">
        {isRow ? (
          <Code code={side.json ?? words.reading} isJson={side.json?.startsWith("{")} />
        ) : (
          <Schema frame={frame} />
        )}
      </div>
    </section>
  );
}

function Schema({ frame: { words, columns, facts } }: Pick<SideProps, "frame">) {
  return (
    <>
      <dl class="facts data-facts">
        {facts.map(({ label, value }) => (
          <div key={label}>
            <dt>{label}</dt>
            <dd>{visibleText(value)}</dd>
          </div>
        ))}
      </dl>
      <table class="data-schema">
        <thead>
          <tr>
            <th>{words.column}</th>
            <th>{words.type}</th>
          </tr>
        </thead>
        <tbody>
          {columns.map(({ name, type, facts: columnFacts }, index) => (
            <tr key={`${index + 1} ${name}`}>
              <td>{visibleText(name)}</td>
              <td>
                {visibleText(type)}
                {columnFacts.map(({ label, value }) => (
                  <div key={label} class="muted">
                    {label}: {visibleText(value)}
                  </div>
                ))}
              </td>
            </tr>
          ))}
        </tbody>
      </table>
    </>
  );
}
