import { SCROLLS_BY_KEYS } from "../shared/controls";
import { visibleText } from "../shared/text";
import type { TableProps } from "./model";

/** The tab with the facts of a file, and the types of its columns. */
export function Schema({ frame: { words, columns, facts } }: Pick<TableProps, "frame">) {
  return (
    <section class="scroller" aria-label={words.schema} {...SCROLLS_BY_KEYS}>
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
    </section>
  );
}
