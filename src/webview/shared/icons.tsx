interface Codicon {
  readonly viewBox: string;
  readonly paths: readonly { readonly d: string; readonly "fill-rule"?: "evenodd" }[];
}

/** The codicons that icons.json lists. The build defines it (scripts/codicons.mjs). */
declare const CODICONS: Readonly<Record<string, Codicon>>;

export const hasIcon = (name: string | undefined): boolean => name !== undefined && name in CODICONS;

/** A decorative icon: its meaning is in the text beside it or in the label of its button. */
export const Icon = ({ name }: { readonly name: string }) => (
  <svg class={`icon icon-${name}`} viewBox={CODICONS[name]?.viewBox} aria-hidden="true">
    {CODICONS[name]?.paths.map((path) => (
      <path key={path.d} {...path} />
    ))}
  </svg>
);
