const CIRCLE = "M8 2.2a5.8 5.8 0 1 0 0 11.6a5.8 5.8 0 1 0 0-11.6";
const EYE =
  "M1.5 8S4 3.6 8 3.6 14.5 8 14.5 8 12 12.4 8 12.4 1.5 8 1.5 8zM8 6.1a1.9 1.9 0 1 0 0 3.8a1.9 1.9 0 1 0 0-3.8";
const SLASH = "M2.5 13.5l11-11";
const PADLOCK = "M3.5 7.5h9v6h-9z";
const CLOCK = `${CIRCLE}M8 4.8v3.5l2.3 1.6`;

/** Lines on a square of 16, by the name of the codicon that they stand for. */
const PATHS: Readonly<Record<string, string>> = {
  add: "M8 3v10M3 8h10",
  "arrow-down": "M8 3v9.5M4 8.5l4 4 4-4",
  "arrow-left": "M13 8H3.5M7.5 4l-4 4 4 4",
  "arrow-right": "M3 8h9.5M8.5 4l4 4-4 4",
  "arrow-up": "M8 13V3.5M4 7.5l4-4 4 4",
  "arrow-swap": "M2.5 5h9.5M9 2l3 3-3 3M13.5 11H4M7 8l-3 3 3 3",
  bell: "M3 11.5h10l-1.2-2V6.3a3.8 3.8 0 0 0-7.6 0v3.2zM6.6 13.5h2.8",
  book: "M8 4.5L6.5 3.5H2v8.5h4.5L8 13l1.5-1H14V3.5H9.5L8 4.5V13",
  bookmark: "M4 2.5h8v11L8 10.3l-4 3.2z",
  broadcast:
    "M8 6.8a1.2 1.2 0 1 0 0 2.4a1.2 1.2 0 1 0 0-2.4M5.4 10.6a3.7 3.7 0 0 1 0-5.2M10.6 5.4a3.7 3.7 0 0 1 0 5.2M3.4 12.6a6.5 6.5 0 0 1 0-9.2M12.6 3.4a6.5 6.5 0 0 1 0 9.2",
  check: "M3 8.5l3.5 3.5L13 4.5",
  checklist: "M2 4.5l1.3 1.3L5.5 3M2 10.5l1.3 1.3L5.5 9M8 4.5h6M8 10.5h6",
  "chevron-down": "M3.5 6l4.5 4.5L12.5 6",
  "chevron-right": "M6 3.5l4.5 4.5L6 12.5",
  "circle-slash": `${CIRCLE}M4 12l8-8`,
  clock: CLOCK,
  close: "M4 4l8 8M12 4l-8 8",
  copy: "M5.5 5.5h8v8h-8zM3.5 10.5h-1v-8h8v1",
  dashboard: `${CIRCLE}M8 8.5l2.6-3M4.5 8.5h.01M5.6 5.6h.01M8 4.5h.01M11.5 8.5h.01`,
  database: "M3 4c0-2.4 10-2.4 10 0v8c0 2.4-10 2.4-10 0zc0 2.4 10 2.4 10 0",
  "debug-pause": "M5.5 3v10M10.5 3v10",
  "debug-step-over": "M2.5 9a5.6 5.6 0 0 1 10.6-1.5M13.5 3.8v4h-4M8 10.8a1.3 1.3 0 1 0 0 2.6a1.3 1.3 0 1 0 0-2.6",
  "debug-stop": "M3.5 3.5h9v9h-9z",
  diff: "M8 2.5v7M4.5 6h7M4.5 13h7",
  "diff-added": "M8 4v8M4 8h8",
  "diff-modified": "M3.5 9.2Q5.5 5 8 8t4.5-1.2",
  "diff-removed": "M4 8h8",
  discard: "M3 2.5v4h4M3.2 6.3L6 3.8a3.8 3.8 0 0 1 5.4 5.4L7 13.5",
  edit: "M2.5 13.5l.8-3.3 7.7-7.7 2.5 2.5-7.7 7.7zM9.5 4l2.5 2.5",
  ellipsis: "M3 8h.01M8 8h.01M13 8h.01",
  error: `${CIRCLE}M5.9 5.9l4.2 4.2M10.1 5.9l-4.2 4.2`,
  export: "M8 10V2.5M5 5.5l3-3 3 3M2.5 9.5v4h11v-4",
  eye: EYE,
  "eye-closed": EYE + SLASH,
  filter: "M2 3h12L9.4 8.4V13L6.6 11.6V8.4z",
  folder: "M2 3.5h4.5L8 5h6v7.5H2z",
  "go-to-file": "M9 2.5H3.5v11h9V6zM9 2.5V6h3.5",
  graph: "M2.5 2v12M2.5 4.5h11M2.5 8h7M2.5 11.5h3.5",
  "graph-line": "M2.5 2.5v11h11M4.5 10.5l3-3.5 2.5 2 3.5-4.5",
  heart: "M8 13.3L2.9 8.2A3.2 3.2 0 0 1 8 4.4a3.2 3.2 0 0 1 5.1 3.8z",
  history: CLOCK,
  inbox: "M2 9l2-6h8l2 6v4H2zh3.5l1 1.7h3l1-1.7H14",
  info: `${CIRCLE}M8 7.4v3.6M8 5v.01`,
  json: "M5.5 2.5C3 2.5 5 7.5 2 8c3 .5 1 5.5 3.5 5.5M10.5 2.5C13 2.5 11 7.5 14 8c-3 .5-1 5.5-3.5 5.5",
  key: "M5 8.2a2.7 2.7 0 1 0 0 5.4a2.7 2.7 0 1 0 0-5.4M7 9L13.5 2.5M11 5l2 2",
  layers: "M8 2.5l6 3-6 3-6-3zM2 8.2l6 3 6-3M2 10.8l6 3 6-3",
  "list-unordered": "M5.5 4H14M5.5 8H14M5.5 12H14M2.3 4h.5M2.3 8h.5M2.3 12h.5",
  "list-ordered": "M6.5 4H14M6.5 8H14M6.5 12H14M2.3 3.3l1-.8v4M2.2 10a1.1 1.1 0 0 1 2 .9L2.2 13.5h2.3",
  "list-tree": "M2.5 3.5h5M5 3.5V12h3M5 7.7h3M9 7.7h4.5M9 12h4.5",
  live: "M8 5.2a2.8 2.8 0 1 0 0 5.6a2.8 2.8 0 1 0 0-5.6",
  link: "M6.5 9.5l3-3M7 4.6l1.2-1.2a3.1 3.1 0 0 1 4.4 4.4L11.4 9M9 11.4l-1.2 1.2a3.1 3.1 0 0 1-4.4-4.4L4.6 7",
  lock: `${PADLOCK}M5.5 7.5v-2a2.5 2.5 0 0 1 5 0v2`,
  muted: `${CIRCLE}M5.4 8h5.2`,
  ok: `${CIRCLE}M5.2 8.2l2 2 3.6-4.1`,
  output: "M3.5 2.5h9v11h-9zM6 5.5h4M6 8h4M6 10.5h4",
  organization: "M8 2.5a2.3 2.3 0 1 0 0 4.6a2.3 2.3 0 1 0 0-4.6M3 13.5c0-5.5 10-5.5 10 0",
  "pie-chart": `${CIRCLE}V8h5.8`,
  play: "M4.5 3v10l8.5-5z",
  pulse: "M1.5 8.5h3l2-5.5 3 10 2-4.5h3",
  refresh: "M13 3v3.5H9.5M12.8 6.3A5.2 5.2 0 1 0 13.2 9",
  search: "M7 2.5a4.5 4.5 0 1 0 0 9a4.5 4.5 0 1 0 0-9M10.3 10.3L14 14",
  table: "M2.5 3h11v10h-11zM2.5 6.4h11M2.5 9.7h11M6.5 3v10",
  trash: "M2.5 4.5h11M6 4.5v-2h4v2M4 4.5v9h8v-9M6.7 7v4M9.3 7v4",
  unlock: `${PADLOCK}M5.5 7.5V5a2.5 2.5 0 0 1 4.8-1`,
  warning: "M8 2.4L14.3 13.6H1.7zM8 6.4v3.4M8 11.6v.01",
  watch: CLOCK,
};

export const hasIcon = (name: string | undefined): boolean => name !== undefined && name in PATHS;

/** A decorative icon: its meaning is in the text beside it or in the label of its button. */
export const Icon = ({ name }: { readonly name: string }) => (
  <svg class={`icon icon-${name}`} viewBox="0 0 16 16" aria-hidden="true">
    <path d={PATHS[name] ?? CIRCLE} />
  </svg>
);
