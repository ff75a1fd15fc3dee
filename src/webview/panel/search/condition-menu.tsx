import { useId, useState } from "preact/hooks";
import { onEnter } from "../../shared/controls";
import { Popover } from "../../shared/popover";
import { usePanel } from "../hooks";
import type { SearchChoices } from "../protocol/search";

interface ConditionMenuProps {
  /** those that were seen in records */
  readonly fields: readonly string[];
  readonly search: SearchChoices;
  readonly onAdd: (change: Partial<SearchChoices>) => void;
}

const SIGNS = ["=", "!=", "contains", ">", ">=", "<", "<=", "exists"] as const;
type Sign = (typeof SIGNS)[number];

/** Adds a condition: a field of the records, how it compares, and a value; or an expression. */
export function ConditionMenu({ fields, search, onAdd }: ConditionMenuProps) {
  const { words } = usePanel();
  return (
    <Popover label={words.addCondition} icon="filter" opens="dialog">
      {(close) => (
        <ConditionForm
          fields={fields}
          onAdd={(condition) => {
            close();
            if ("key" in condition) onAdd(condition);
            else if (!search.conditions.includes(condition.expression))
              onAdd({ conditions: [...search.conditions, condition.expression] });
          }}
        />
      )}
    </Popover>
  );
}

type Condition = { readonly key: string } | { readonly expression: string };

function ConditionForm({
  fields,
  onAdd,
}: {
  readonly fields: readonly string[];
  readonly onAdd: (condition: Condition) => void;
}) {
  const { words } = usePanel();
  const id = useId();
  const [field, setField] = useState("");
  const [sign, setSign] = useState<Sign>("=");
  const [value, setValue] = useState("");
  const [expression, setExpression] = useState("");
  const labels: Readonly<Record<string, string>> = { contains: words.contains, exists: words.exists };
  const add = () => {
    const name = field.trim();
    if (expression.trim()) onAdd({ expression: expression.trim() });
    else if (name === "key" && sign === "=") onAdd({ key: value });
    else if (name) onAdd({ expression: conditionText(name, sign, value) });
  };
  return (
    <div class="facet-box form" role="dialog" aria-label={words.condition} onKeyDown={onEnter(add)}>
      <label>
        {words.field}
        <input
          type="text"
          list={id}
          spellcheck={false}
          value={field}
          placeholder="value.customer"
          onInput={(event) => setField(event.currentTarget.value)}
        />
        <datalist id={id}>
          {fields.map((name) => (
            <option key={name} value={name} />
          ))}
        </datalist>
      </label>
      <label>
        {words.comparison}
        <select
          value={sign}
          onChange={({ currentTarget }) => setSign(SIGNS.find((one) => one === currentTarget.value) ?? "=")}
        >
          {SIGNS.map((one) => (
            <option key={one} value={one}>
              {labels[one] ?? one}
            </option>
          ))}
        </select>
      </label>
      {sign === "exists" ? null : (
        <label>
          {words.value}
          <input
            type="text"
            spellcheck={false}
            value={value}
            onInput={(event) => setValue(event.currentTarget.value)}
          />
        </label>
      )}
      <label>
        {words.expression}
        <input
          type="text"
          spellcheck={false}
          value={expression}
          placeholder={'value.amount > 100 and not key = "test"'}
          onInput={(event) => setExpression(event.currentTarget.value)}
        />
      </label>
      <button type="button" class="button" onClick={add}>
        {words.add}
      </button>
    </div>
  );
}

/** A condition as an expression: `value.customer = "C-2281"`. */
export function conditionText(field: string, sign: Sign, value: string): string {
  const name = /^[\w.-]+$/.test(field) ? field : quoted(field);
  // Quoted numbers and booleans also match values of those types, but "null" is only text.
  return sign === "exists" ? name : `${name} ${sign} ${value === "null" ? value : quoted(value)}`;
}

const quoted = (text: string): string => `"${text.replace(/["\\]/g, "\\$&")}"`;
