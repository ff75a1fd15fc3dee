import { execFileSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join } from "node:path";

const INTERFACE_FONT = "Inter";
export const CODE_FONT = "JetBrains Mono";

const prefer = (family: string, font: string) =>
  `<alias binding="strong"><family>${family}</family><prefer><family>${font}</family></prefer></alias>`;

/** Makes the browser on Linux draw with usual fonts. A bare system has only DejaVu, which is much wider. */
export function useFonts(folder: string): void {
  if (process.platform !== "linux") return;
  if (![INTERFACE_FONT, CODE_FONT, "Noto Color Emoji"].every((font) => execFileSync("fc-list", [font]).length > 0))
    throw new Error(
      "The pictures need fonts. On Debian: apt-get install fonts-inter fonts-jetbrains-mono fonts-noto-color-emoji",
    );
  const aliases = [
    ...["system-ui", "sans", "sans-serif"].map((family) => prefer(family, INTERFACE_FONT)),
    prefer("monospace", CODE_FONT),
  ];
  process.env.FONTCONFIG_FILE = join(folder, "fonts.conf");
  writeFileSync(
    process.env.FONTCONFIG_FILE,
    `<fontconfig>${aliases.join("")}<include>/etc/fonts/fonts.conf</include></fontconfig>`,
  );
}
