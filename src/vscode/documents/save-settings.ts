/** Languages of documents that can be saved. An extension can override settings for a language, but not for a document. */
export const OWN_LANGUAGES = { json: "cluster-json", text: "cluster-text" } as const;

/** Settings with which saving would change more than what was typed, and the values that switch them off. */
export const TEXT_CHANGES = {
  "files.trimTrailingWhitespace": false,
  "files.insertFinalNewline": false,
  "files.trimFinalNewlines": false,
  "editor.formatOnSave": false,
  // An empty object would be merged with the user's; a list replaces it.
  "editor.codeActionsOnSave": [],
};

/** The defaults of `OWN_LANGUAGES` in package.json, which take precedence over the user's settings for all languages. */
export const SAVE_SETTINGS = { "files.autoSave": "off", ...TEXT_CHANGES };

export const changesTextOnSave = (settings: { get(name: string): unknown }): boolean =>
  Object.keys(TEXT_CHANGES).some((name) => isOn(settings.get(name)));

/** Code actions are a list of kinds, or an object that says for each kind when it runs. */
function isOn(value: unknown): boolean {
  if (typeof value === "object" && value !== null) return Object.values(value).some(isOn);
  return Boolean(value) && value !== "never";
}
