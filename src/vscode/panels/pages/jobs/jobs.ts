import { l10n, ProgressLocation, window } from "vscode";
import { type Address, child, connectionAddress } from "../../../../core/address";
import type { Job, JobChange, JobState } from "../../../../core/contract/job-queues";
import { getWaitingKey, parseQueueId } from "../../../../core/frameworks/job-queues/queue-ids";
import { text } from "../../../../core/text";
import { lag } from "../../../../features/features";
import { chooseState, listQueues } from "../../../../features/jobs/job-list";
import { countFailedJobs, jobFigures } from "../../../../features/lag/job-rows";
import { chooseConnection } from "../../../command-kit/current-place";
import { allowEditing } from "../../../edits/allow-editing";
import { copy } from "../../../notifications";
import { ContextFlag } from "../../../status-item";
import type { TroublePanel } from "../../frame/feature";
import { COPY_JOB, JOB_ACTION_WORDS, toChange } from "./job-actions";
import { buildJobDetails, formatTrace, OPEN_CODE } from "./job-details";
import { buildJobFrame } from "./job-frame";
import { buildJobTable, readJobCell } from "./job-table";
import { exportJobs, formatJobJson } from "./list-export";
import { addListPanels, type ListContext, type ShowList } from "./list-panels";
import { WorkspaceLinks } from "./workspace-code";

/** How long a command looks for a queue before it opens the page, which then continues the search. */
const MAX_SEARCH_MS = 1_500;

/** Adds the Jobs page and its command. */
export function activateJobs(context: ListContext): TroublePanel & { readonly show: ShowList } {
  const { service } = context;
  const links = new WorkspaceLinks(context.report);
  const show = addListPanels<Job, JobState>(context, {
    id: "jobs",
    title: text("Jobs"),
    words: { select: text("Select a queue"), none: text("No job queue was found.") },
    listSubjects: listQueues,
    include(connection, id) {
      const queue = parseQueueId(id);
      if (!queue || service.monitor(connection).last?.groups.some(({ sample }) => sample.id === id)) return;
      const key = child(connection, `${queue.db}`, getWaitingKey(queue));
      service.jobs.include(key, new AbortController().signal).catch(context.report);
    },
    chooseTab: (wanted, group) => chooseState(wanted, group && jobFigures(group.sample)),
    countedTab: "failed",
    read: (...request) => service.jobs.readList(...request),
    frame: buildJobFrame,
    table: buildJobTable,
    details: (snapshot, row, { reader }) => buildJobDetails(snapshot, row, reader, (trace) => links.get(trace)),
    readValue: readJobCell,
    exported: exportJobs,
    onDidChange: links.onDidChange,
    async act(action, jobs, connection, snapshot) {
      const [job] = jobs;
      const change = toChange(snapshot, action, jobs);
      if (change) await changeJobs(context, connection, change).finally(snapshot.refresh);
      else if (job && action === COPY_JOB) await copy(formatJobJson(job), l10n.t("Copied the job."));
      else if (job && action.startsWith(OPEN_CODE))
        await links.get(formatTrace(job))[Number(action.slice(OPEN_CODE.length))]?.open();
    },
  });

  /** @param state "failed": the first queue that has such jobs, at their tab */
  async function showFirstQueue(connection: Address, state?: "failed"): Promise<void> {
    // The page reports a failure, and tries again.
    const read = () =>
      service
        .monitor(connection)
        .once(AbortSignal.timeout(MAX_SEARCH_MS))
        .catch(() => undefined);
    const progress = { location: ProgressLocation.Window, title: l10n.t("Jobs") };
    const snapshot = service.current(connection) ?? (await window.withProgress(progress, read));
    const queues = snapshot ? listQueues(snapshot) : [];
    const queue = (state && queues.find(({ sample }) => countFailedJobs(sample))) ?? queues[0];
    show(connection, queue?.sample.id, state);
  }

  const pickAndShow = (state?: "failed") => async () => {
    const connection = await chooseConnection(
      () => service.connections().filter((one) => service.has(connectionAddress(one), "jobs")),
      { title: l10n.t("Jobs"), none: l10n.t("No profile has a connection that can hold job queues yet.") },
    );
    if (connection) await showFirstQueue(connection, state);
  };
  hideCommandsWithoutJobs(context);
  context.addCommands({ showJobs: pickAndShow(), retryFailedJobs: pickAndShow("failed") });
  return {
    show,
    showTrouble: ({ connection, id, state }) =>
      id === undefined ? showFirstQueue(connection) : show(connection, id, state === "failed" ? state : undefined),
  };
}

/** The commands stay in the palette until a server has been read, since it may have jobs. */
function hideCommandsWithoutJobs({ service, extension }: ListContext): void {
  const isEmpty = new ContextFlag(lag.pages.emptyKey);
  const update = () => {
    const snapshots = service.currentSnapshots(lag.pages.system);
    isEmpty.set(snapshots.length > 0 && snapshots.every((snapshot) => listQueues(snapshot).length === 0));
  };
  extension.subscriptions.push({ dispose: service.onDidChange(update) });
  update();
}

/** Plans, confirms and applies a change of jobs. */
async function changeJobs({ editor, services, service }: ListContext, connection: Address, change: JobChange) {
  const profile = services.profiles.byId(connection.profile);
  if (profile?.access === "observe") await allowEditing(profile);
  if (services.profiles.byId(connection.profile)?.access !== "edit") return;
  const edit = { id: `${change.action} jobs`, title: JOB_ACTION_WORDS[change.action].open };
  await editor.runPlan(edit, connection, (_progress, signal) => service.jobs.planChange(connection, change, signal));
}
