import { Note } from "../shared/controls";
import { showsGroups, type TableProps } from "./model";

/** What the shown count or search reports about Spark and about its cost. */
const findReport = (state: TableProps["state"]) => (showsGroups(state) ? state.counted : state.search);

/** Whether there is a valid count, filter or order. */
const hasQuery = (state: TableProps["state"]): boolean =>
  (state.search !== undefined || state.counting !== undefined) && !findReport(state)?.invalid;

const Link = ({ label, onClick }: { readonly label: string; readonly onClick: () => void }) => (
  <button type="button" class="link" onClick={onClick}>
    {label}
  </button>
);

/** The offer in the toolbar. The note of a long read has its own. */
export function RunOnSpark({ model, state, frame }: TableProps) {
  const { spark, cost } = findReport(state) ?? {};
  if (frame.spark !== "server" || !hasQuery(state) || spark || cost) return null;
  return <Link label={frame.words.runOnSpark} onClick={() => model.askSpark("run")} />;
}

/** The cost of a long read with the ways around it, or the state of the job on Spark. */
export function SparkNote({ model, state, frame }: TableProps) {
  const { words } = frame;
  const { spark, cost } = findReport(state) ?? {};
  const run = (label: string) => <Link label={label} onClick={() => model.askSpark("run")} />;
  const copy = frame.spark ? <Link label={words.copyAsPySpark} onClick={() => model.askSpark("copy")} /> : null;
  if (!spark)
    return (
      <Note icon="info" content={cost}>
        {frame.spark === "copy" ? words.addSpark : null} {frame.spark === "server" ? run(words.runOnSpark) : null}
        {frame.spark === "server" ? " · " : " "}
        {copy}
      </Note>
    );
  return (
    <Note icon={spark.state === "failed" ? "error" : "info"} content={spark.text}>
      {spark.state === "running" ? (
        <>
          <progress value={spark.share} aria-label={spark.text} />{" "}
          <Link label={words.cancel} onClick={() => model.askSpark("cancel")} />
        </>
      ) : spark.state === "done" ? (
        copy
      ) : (
        <>
          {run(words.retry)} · <Link label={words.runHere} onClick={() => model.runHere()} />
        </>
      )}
    </Note>
  );
}
