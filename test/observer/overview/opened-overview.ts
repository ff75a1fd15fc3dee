import { root } from "../../../src/core/address";
import { english } from "../../../src/core/text";
import { createPlainObserver } from "../../../src/observer/plain-host";
import { overviewContent } from "../../../src/vscode/panels/pages/overview/overview-page";

/** The Overview of some connections, without an editor. @param server the name of one, for its own page */
export async function openOverview(
  connections: readonly object[],
  { paused = false, server = "", samplesHidden = true } = {},
) {
  const observer = createPlainObserver({ profiles: [{ name: "dev", connections }], timeoutMs: 600_000 });
  const monitors = await observer.monitors();
  const feed = monitors.followOverview(root("dev", server), {
    intervalMs: 200,
    listener: () => {},
    maySampleHidden: () => samplesHidden,
  });
  feed.set({ paused });
  const getBlock = (id: string) =>
    feed.state.snapshot &&
    overviewContent(feed.state.snapshot, english(), observer.profiles.listProblems("dev")).overview?.blocks.find(
      (block) => block.id === id,
    );
  const getServer = () => feed.state.snapshot?.connections[0];
  return {
    observer,
    monitors,
    feed,
    getBlock,
    getServer,
    getMetric: (id: string) => getServer()?.metrics?.snapshot?.metrics.find((metric) => metric.id === id),
    listCards: (block = "attention") =>
      getBlock(block)
        ?.cards?.map(({ subject, text }) => `${subject} ${text}`)
        .join("\n") ?? "",
    close() {
      feed.dispose();
      return observer.dispose();
    },
  };
}
