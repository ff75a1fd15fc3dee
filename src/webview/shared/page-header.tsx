import { type ComponentChildren, Fragment } from "preact";
import { ActionButton, IconButton } from "./controls";
import { type Action, type Fact, type Heading, SWITCH_PROFILE, type Tabs } from "./heading";
import { Icon } from "./icons";
import { type MenuItem, MoreButton } from "./menu";
import { ProfileBadge } from "./profile-chip";
import { visibleText } from "./text";
import "./path.css";

interface PageHeaderProps {
  readonly heading: Heading;
  readonly tabs?: Tabs;
  /** The label of the “…” menu, and the entries that follow the heading's own. */
  readonly more: { readonly label: string; readonly items: readonly MenuItem[] };
  /** The state of the updates, before the buttons. */
  readonly children?: ComponentChildren;
  readonly drawTime?: (time: Exclude<Fact["value"], string | undefined>) => ComponentChildren;
  readonly onAction?: (action: string) => void;
  readonly onTab: (tab: string) => void;
}

/** The top of every page: its name and buttons, its facts, and its tabs. */
export function PageHeader({ heading, tabs, more, children, drawTime, onAction, onTab }: PageHeaderProps) {
  const { name, parents, icon, badge, profiles, facts, switcher, primary, buttons = [], menu = [] } = heading;
  const drawIcon = ({ id, icon = "chevron-down", label }: Action) => (
    <IconButton key={id} icon={icon} label={label} onPress={() => onAction?.(id)} />
  );
  const items = menu.map((action) => ({ ...action, onPick: () => onAction?.(action.id) }));
  return (
    <header class="heading">
      <div class="heading-name">
        <Icon name={icon} />
        {parents?.length ? (
          <span class="heading-path">
            {parents.map(({ id, label }, depth) => (
              <Fragment key={id}>
                <button type="button" class="text" title={label} onClick={() => onAction?.(id)}>
                  {visibleText(label)}
                </button>
                {depth > 0 ? "/" : null}
              </Fragment>
            ))}
          </span>
        ) : null}
        <h1 class="text" title={name}>
          {visibleText(name)}
        </h1>
        {switcher ? drawIcon(switcher) : null}
        {badge ? <span class="heading-badge text">{visibleText(badge)}</span> : null}
      </div>
      {profiles?.length ? (
        <div class="heading-profiles">
          {profiles.map((chip) => (
            <ProfileBadge key={chip.name} chip={chip} onSwitch={() => onAction?.(SWITCH_PROFILE)} />
          ))}
        </div>
      ) : null}
      <div class="heading-buttons">
        {children}
        {primary ? (
          <ActionButton action={{ isPrimary: true, ...primary }} onPress={() => onAction?.(primary.id)} />
        ) : null}
        {buttons.map((action) =>
          action.hasLabel ? (
            <ActionButton key={action.id} action={action} onPress={() => onAction?.(action.id)} />
          ) : (
            drawIcon(action)
          ),
        )}
        <MoreButton label={more.label} items={[...items, ...more.items]} />
      </div>
      <ul class="heading-facts">
        {facts.map(({ text, value, tone, isEssential, title, action }, index) => {
          const [before = "", after = ""] = value === undefined ? [text] : text.split("{0}");
          return (
            <li key={`${index + 1}`} class={tone ? "toned" : isEssential ? "essential" : undefined} title={title}>
              {tone ? <Icon name={tone} /> : null}
              <span>
                {visibleText(before)}
                {value === undefined ? null : (
                  <b>{typeof value === "string" ? visibleText(value) : drawTime?.(value)}</b>
                )}
                {visibleText(after)}
              </span>
              {action ? drawIcon(action) : null}
            </li>
          );
        })}
      </ul>
      {tabs ? <TabList tabs={tabs} label={name} onTab={onTab} /> : null}
    </header>
  );
}

interface TabListProps extends Pick<PageHeaderProps, "onTab"> {
  readonly tabs: Tabs;
  readonly label: string;
}

/** One tab stop, in which the arrow keys select. */
function TabList({ tabs: { all, selected }, label, onTab }: TabListProps) {
  const move = (event: KeyboardEvent, list: Element | null, from: number) => {
    const next = { ArrowRight: from + 1, ArrowLeft: from - 1, Home: 0, End: -1 }[event.key];
    if (next === undefined) return;
    event.preventDefault();
    const button = [...(list?.querySelectorAll("button") ?? [])].at(next % all.length);
    button?.focus();
    button?.click();
  };
  return (
    <div class="tabs" role="tablist" aria-label={label}>
      {all.map(({ id, label, count, trouble }, index) => (
        <button
          key={id}
          type="button"
          role="tab"
          aria-selected={id === selected}
          tabIndex={id === selected ? 0 : -1}
          title={trouble?.label}
          onClick={() => onTab(id)}
          onKeyDown={(event) => move(event, event.currentTarget.parentElement, index)}
        >
          {label}
          {count === undefined ? null : <span class="tab-count">{` ${count}`}</span>}
          {trouble ? <Icon name={trouble.tone} /> : null}
        </button>
      ))}
    </div>
  );
}
