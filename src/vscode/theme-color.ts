/** The extension's own yellow. That of charts is olive green in VS Code's light theme. */
export const PROFILE_YELLOW = "clusterObserver.profileYellow";

/** The ID of the theme color that a profile's color is drawn in. */
export const toThemeColorId = (color: string): string => (color === "yellow" ? PROFILE_YELLOW : `charts.${color}`);
