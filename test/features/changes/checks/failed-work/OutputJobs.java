import java.io.*;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.mapreduce.*;
import org.apache.hadoop.mapreduce.lib.output.FileOutputCommitter;
import org.apache.hadoop.mapreduce.task.TaskAttemptContextImpl;

/** Writes output with Hadoop's committer and client, and then dies. Argument: the URI of a directory. */
public class OutputJobs {
  static final Configuration CONFIG = new Configuration();
  static final byte[] ROW = "1,Ada\n".getBytes();
  static Path top;

  public static void main(String[] args) throws Exception {
    CONFIG.set("dfs.replication", "1");
    top = new Path(args[0]);
    var files = top.getFileSystem(CONFIG);
    overwrite("correct/table", 3);
    overwrite("correct/daily/day=2", 3);
    overwrite("setup", 1);
    overwrite("table", 2);
    CONFIG.setBoolean(FileOutputCommitter.SUCCESSFUL_JOB_OUTPUT_DIR_MARKER, false);
    overwrite("correct/unmarked", 3);
    overwrite("daily/day=2", 3);
    var open = files.create(new Path(top, "open/events.log"));
    open.write(ROW);
    open.hflush();
    new BufferedOutputStream(files.create(new Path(top, "buffered/report.csv"))).write(ROW);
    Runtime.getRuntime().halt(0);
  }

  /** Runs the first steps of a job: its setup, its task, and its commit. */
  static void overwrite(String name, int steps) throws IOException {
    var output = new Path(top, name);
    var files = output.getFileSystem(CONFIG);
    var context = new TaskAttemptContextImpl(CONFIG, new TaskAttemptID("1", 1, TaskType.MAP, 0, 0));
    var committer = new FileOutputCommitter(output, context);
    files.delete(output, true);
    committer.setupJob(context);
    if (steps == 1) return;
    try (var out = files.create(new Path(committer.getWorkPath(), "part-00000.csv"))) {
      out.write(ROW);
    }
    files.create(new Path(committer.getWorkPath(), "part-00001.csv")).close();
    if (steps == 2) return;
    committer.commitTask(context);
    committer.commitJob(context);
  }
}
