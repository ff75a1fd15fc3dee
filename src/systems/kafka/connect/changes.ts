// The three changes of a connector: when each one fits, what its plan says, and which states confirm it.
import { shown } from "../../../core/bytes";
import type { EditOutcome, EditPlan } from "../../../core/contract/edit";
import type { ConnectorEditId } from "../../../core/contract/lag";
import { noUndo } from "../../../core/edits/undo";
import { Failure } from "../../../core/failure";
import { plural, type Text, text } from "../../../core/text";
import type { ConnectEditRequest } from "../connection/connect-service";
import type { Connector, UnitStatus } from "./connector";
import { explainConnectorFailure } from "./nodes";

export interface ConnectorChange {
  readonly request: ConnectEditRequest;
  fits(connector: Connector): boolean;
  /** Says that it does not fit this connector, or any. */
  refuse(name: string): Text;
  readonly none: Text;
  describe(
    connector: Connector,
  ): Pick<EditPlan, "question" | "undo" | "sideEffects" | "warnings" | "detail" | "button">;
  /** The outcome, if the response already shows that the state will not be reached. */
  explainResponse?(before: Connector, response: string): Pick<EditOutcome, "done" | "failed"> | undefined;
  isReached(now: Connector, before: Connector): boolean;
  /** true: the state must last for some seconds to count, because a task is RUNNING before it gets its first record */
  readonly mustLast?: boolean;
}

const listUnits = ({ instance, tasks }: Connector): readonly UnitStatus[] => [instance, ...tasks];
const hasUnit = (connector: Connector, state: string) => listUnits(connector).some((unit) => unit.state === state);

/** A failed task stays FAILED when its connector is paused or resumed. */
const isAll = (connector: Connector, state: string): boolean =>
  hasUnit(connector, state) && listUnits(connector).every((unit) => unit.state === state || unit.state === "FAILED");

const NO_UNDO_OF_DELIVERIES = noUndo(text("What a connector has delivered cannot be taken back."));

const restart: ConnectorChange = {
  request: "POST /connectors/{name}/restart?includeTasks=true&onlyFailed=true",
  fits: ({ failed }) => failed.length > 0,
  refuse: (name) => text("{0} has no failed task.", name),
  none: text("No connector has a failed task."),
  describe: (connector) => ({
    question:
      connector.instance.state === "FAILED"
        ? text("Restart the connector {0} and its failed tasks?", shown(connector.name))
        : plural(
            connector.failed.length,
            "Restart 1 failed task of {1}?",
            "Restart {0} failed tasks of {1}?",
            shown(connector.name),
          ),
    undo: NO_UNDO_OF_DELIVERIES,
    sideEffects: [text("A task continues from its last commit, so it may deliver some records again.")],
    warnings: [explainConnectorFailure(connector) ?? []].flat(),
    detail: [text("Other tasks keep running.")],
    button: text("Restart"),
  }),
  // Before Kafka 3.0, a worker ignores the query, restarts the connector's own instance, and responds without a body.
  explainResponse({ name, failed }, response) {
    if (response !== "" || failed.every(({ task }) => task === undefined)) return undefined;
    const failure = new Failure({
      code: "unsupported",
      what: text("The failed tasks of {0} were not restarted.", shown(name)),
      why: text("A worker before Kafka 3.0 restarts only the connector itself."),
      fix: text("Send {0} for each task.", "POST /connectors/NAME/tasks/ID/restart"),
    });
    return { done: [text("The connector {0} was restarted without its tasks.", shown(name))], failed: [failure] };
  },
  // The task of a paused connector starts as PAUSED.
  isReached: (now) => listUnits(now).every(({ state }) => state === "RUNNING" || state === "PAUSED"),
  mustLast: true,
};

const pause: ConnectorChange = {
  request: "PUT /connectors/{name}/pause",
  fits: (connector) => hasUnit(connector, "RUNNING"),
  refuse: (name) => text("{0} is not running.", name),
  none: text("No connector is running."),
  describe: ({ name }) => ({
    question: text("Pause the connector {0}?", shown(name)),
    undo: noUndo(text("The connector stays paused until you choose “Resume…”.")),
    sideEffects: [],
    warnings: [
      text("It copies nothing until it is resumed. Meanwhile, its source may delete data that it has not read."),
    ],
    detail: [],
    button: text("Pause"),
  }),
  isReached: (now) => isAll(now, "PAUSED"),
};

const resume: ConnectorChange = {
  request: "PUT /connectors/{name}/resume",
  fits: (connector) => hasUnit(connector, "PAUSED") || hasUnit(connector, "STOPPED"),
  refuse: (name) => text("{0} is neither paused nor stopped.", name),
  none: text("No connector is paused or stopped."),
  describe: ({ name }) => ({
    question: text("Resume the connector {0}?", shown(name)),
    undo: NO_UNDO_OF_DELIVERIES,
    sideEffects: [],
    detail: [text("Its tasks continue where they left off.")],
    button: text("Resume"),
  }),
  // A stopped connector has no tasks, and creates them only after it has started.
  isReached: (now, before) => isAll(now, "RUNNING") && (now.tasks.length > 0 || !hasUnit(before, "STOPPED")),
};

export const CHANGES = { restartConnector: restart, pauseConnector: pause, resumeConnector: resume } as const;

/** The IDs of the edits that fit a connector's state. */
export const listFittingEdits = (connector: Connector): readonly ConnectorEditId[] =>
  (Object.keys(CHANGES) as ConnectorEditId[]).filter((id) => CHANGES[id].fits(connector));
