// The sidebar and the walkthrough. Their texts are in package.nls*.json.
import { systems } from "../../src/systems/index";
import { type Entry, ID, SINGLE_TREE, viewId } from "./entry";

const icon = "media/icons/activity-bar.svg";

/**
 * An extension cannot resize a view. VS Code applies `initialSize` only to a view that appears expanded, and that it
 * has not stored a height for. So no view starts collapsed, and another one stands in for Profiles while that would be
 * alone and get the whole height: before the first profile, and before activation.
 */
export function views(): Entry {
  const [profiles, welcome] = [`${ID}.profilesView`, `${ID}.welcomeView`];
  const [hasProfiles, hasViews] = [`${ID}.hasProfiles`, `!${SINGLE_TREE.isOn}`];
  return {
    viewsContainers: { activitybar: [{ id: ID, title: "Cluster Observer", icon }] },
    views: {
      [ID]: [
        { id: `${ID}.offerView`, name: "%view.offer%", icon, initialSize: 2, when: `${ID}.hasOffer` },
        { id: `${ID}.favoritesView`, name: "%view.favorites%", icon, initialSize: 1, when: `${ID}.hasFavorites` },
        { id: welcome, name: "%view.profiles%", icon, initialSize: 2, when: `!${hasProfiles} && ${hasViews}` },
        { id: profiles, name: "%view.profiles%", icon, initialSize: 2, when: `${hasProfiles} && ${hasViews}` },
        { id: SINGLE_TREE.id, name: "%view.tree%", icon, initialSize: 8, when: SINGLE_TREE.isOn },
        ...systems.map((system) => ({
          id: viewId(system),
          name: system.title,
          icon,
          initialSize: system.menus?.hasSmallView ? 3 : 4,
          when: `(${viewId(system)}.shown && ${hasProfiles} || ${viewId(system)}.shown == byHand) && ${hasViews} && (!${ID}.maximized || ${ID}.maximized == ${system.id})`,
        })),
      ],
    },
    viewsWelcome: [
      ...[welcome, SINGLE_TREE.id].flatMap((view) => [
        { view, contents: "%welcome.profiles%", when: `${ID}.noProfiles && !${ID}.offersServers` },
        // The offer above has the sidebar's only call to action.
        { view, contents: "%welcome.offer%", when: `${ID}.noProfiles && ${ID}.offersServers` },
      ]),
      ...systems.map((system) => ({
        view: viewId(system),
        contents: "%welcome.system%",
        when: `${viewId(system)}.shown == byHand`,
      })),
    ],
  };
}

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
