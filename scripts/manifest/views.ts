// The sidebar and the walkthrough. Their texts are in package.nls*.json.
import { type Entry, ID, TREE } from "./entry";

const icon = "media/icons/activity-bar.svg";

export const views = (): Entry => ({
  viewsContainers: { activitybar: [{ id: ID, title: "Cluster Observer", icon }] },
  views: {
    [ID]: [
      { id: `${ID}.offerView`, name: "%view.offer%", icon, initialSize: 2, when: `${ID}.hasOffer` },
      { id: TREE, name: "%view.tree%", icon, initialSize: 8 },
    ],
  },
  viewsWelcome: [
    { view: TREE, contents: "%welcome.profiles%", when: `${ID}.noProfiles && !${ID}.offersServers` },
    // The offer above has the sidebar's only call to action.
    { view: TREE, contents: "%welcome.offer%", when: `${ID}.noProfiles && ${ID}.offersServers` },
  ],
});

/** The steps of the walkthrough, each with its picture in media/pictures/. */
const STEPS = {
  connect: "wizard",
  browse: "browse",
  lag: "lag",
  locks: "locks",
  changes: "changes",
  search: "search",
  health: "health",
  data: "data",
  edit: "edit",
};

/**
 * VS Code ignores a condition that is already true when it registers the walkthrough. At most one of these two is, and
 * the other becomes true when the walkthrough gets or loses the focus.
 */
const CONNECTED = ["==", "!="].map((is) => `onContext:${ID}.hasConnections && activeEditor ${is} gettingStartedPage`);

export const walkthrough = (): Entry => ({
  id: "start",
  title: "%walkthrough.title%",
  description: "%walkthrough.description%",
  steps: Object.entries(STEPS).map(([id, picture]) => ({
    id,
    title: `%walkthrough.${id}.title%`,
    description: `%walkthrough.${id}%`,
    media: { image: `media/pictures/${picture}.png`, altText: `%walkthrough.${id}.title%` },
    ...(id === "connect" && { completionEvents: CONNECTED }),
  })),
});
