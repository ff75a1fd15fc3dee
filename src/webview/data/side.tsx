import type { ComponentChildren } from "preact";
import { Code } from "../shared/code";
import { IconButton, SCROLLS_BY_KEYS } from "../shared/controls";
import { figure, fill } from "../shared/text";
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

/** The details of a row. */
export function Side({ model, side, frame, sash, onClose }: SideProps) {
  const { words, locale } = frame;
  const title = side.index < 0 ? words.unnumberedRow : fill(words.row, figure(side.index + 1, locale));
  return (
    <section class="details" aria-label={title}>
      {sash}
      <div class="details-head">
        <h2>{title}</h2>
        <IconButton icon="copy" label={words.copyRow} onPress={() => model.send({ type: "copy", index: side.index })} />
        <IconButton icon="close" label={words.close} onPress={onClose} />
      </div>
      <div class="scroller" {...SCROLLS_BY_KEYS}>
        <Code code={side.json ?? words.reading} isJson={side.json?.startsWith("{")} />
      </div>
    </section>
  );
}
