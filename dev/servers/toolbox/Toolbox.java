import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.BufferedReader;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.io.PrintStream;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * Runs command line tools of Kafka and Hadoop in one JVM, one after the other, because starting a JVM takes most of
 * their time. Reads one line of JSON per tool from stdin, {"main":"a.b.C","args":[…],"stdin":"…"}, and answers with one
 * line: {"code":0,"out":"…","err":"…"}. Ends with stdin.
 */
public final class Toolbox {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final Redirected OUT = new Redirected();
  private static final Redirected ERR = new Redirected();
  /** The exit code of the running tool. If the tool catches the exit and exits again, the first code counts. */
  private static Integer ended;
  /** The shutdown hook of the console producer, which sends its last records. */
  private static Runnable closeProducer;

  /** Thrown in place of an exit. An Error, since few tools catch those. */
  private static final class Left extends Error {
    Left() {
      super("The tool has ended.", null, false, false);
    }
  }

  /** The common output stream: loggers keep the first stream that they find, so it is never replaced. */
  private static final class Redirected extends OutputStream {
    private OutputStream to = OutputStream.nullOutputStream();

    synchronized void to(OutputStream next) {
      to = next;
    }

    @Override
    public synchronized void write(int one) {
      write(new byte[] {(byte) one}, 0, 1);
    }

    @Override
    public synchronized void write(byte[] bytes, int from, int length) {
      try {
        to.write(bytes, from, length);
      } catch (java.io.IOException impossible) {
        throw new IllegalStateException(impossible);
      }
    }
  }

  public static void main(String[] unused) throws Exception {
    PrintStream answers = System.out;
    InputStream commands = System.in;
    System.setOut(new PrintStream(OUT, true, StandardCharsets.UTF_8));
    System.setErr(new PrintStream(ERR, true, StandardCharsets.UTF_8));
    keepAlive();
    BufferedReader in = new BufferedReader(new InputStreamReader(commands, StandardCharsets.UTF_8));
    for (String line = in.readLine(); line != null; line = in.readLine()) {
      JsonNode command = JSON.readTree(line);
      ByteArrayOutputStream printed = new ByteArrayOutputStream();
      ByteArrayOutputStream complained = new ByteArrayOutputStream();
      OUT.to(printed);
      ERR.to(complained);
      System.setIn(new ByteArrayInputStream(command.path("stdin").asText().getBytes(StandardCharsets.UTF_8)));
      int code = run(command);
      if (closeProducer != null) closeProducer.run();
      closeProducer = null;
      fallSilent();
      var answer = JSON.createObjectNode().put("code", code);
      answer.put("out", printed.toString(StandardCharsets.UTF_8));
      answer.put("err", complained.toString(StandardCharsets.UTF_8));
      // Jackson does not escape characters beyond ASCII, and the stream's default encoding is the platform's.
      answers.write((JSON.writeValueAsString(answer) + "\n").getBytes(StandardCharsets.UTF_8));
      answers.flush();
    }
    Runtime.getRuntime().halt(0);
  }

  private static void fallSilent() {
    System.out.flush();
    System.err.flush();
    OUT.to(OutputStream.nullOutputStream());
    ERR.to(OutputStream.nullOutputStream());
  }

  private static int run(JsonNode command) {
    ended = null;
    List<String> list = new ArrayList<>();
    command.path("args").forEach(arg -> list.add(arg.asText()));
    String[] args = list.toArray(String[]::new);
    try {
      Class<?> program = Class.forName(command.get("main").asText());
      Class<?> tool = hadoopTool();
      if (tool != null && tool.isAssignableFrom(program)) return runHadoop(tool, program, args);
      program.getMethod("main", String[].class).invoke(null, (Object) args);
      return ended == null ? 0 : ended;
    } catch (InvocationTargetException thrown) {
      if (ended != null) return ended;
      thrown.getCause().printStackTrace();
      return 1;
    } catch (ReflectiveOperationException problem) {
      problem.printStackTrace();
      return 1;
    }
  }

  /** Kafka's tools exit and add shutdown hooks through methods that can be replaced. */
  private static void keepAlive() throws ReflectiveOperationException {
    Class<?> exit = find("org.apache.kafka.common.utils.Exit");
    if (exit == null) return;
    Class<?> procedure = Class.forName("org.apache.kafka.common.utils.Exit$Procedure");
    Object leave =
        Proxy.newProxyInstance(
            procedure.getClassLoader(),
            new Class<?>[] {procedure},
            (proxy, method, values) -> {
              if (ended == null) ended = (Integer) values[0];
              fallSilent();
              throw new Left();
            });
    exit.getMethod("setExitProcedure", procedure).invoke(null, leave);
    exit.getMethod("setHaltProcedure", procedure).invoke(null, leave);
    Class<?> adder = Class.forName("org.apache.kafka.common.utils.Exit$ShutdownHookAdder");
    Object keep =
        Proxy.newProxyInstance(
            adder.getClassLoader(),
            new Class<?>[] {adder},
            (proxy, method, values) -> {
              if ("producer-shutdown-hook".equals(values[0])) closeProducer = (Runnable) values[1];
              return null;
            });
    exit.getMethod("setShutdownHookAdder", adder).invoke(null, keep);
  }

  /** Hadoop's tools are started by a method that does not exit the JVM. */
  private static int runHadoop(Class<?> tool, Class<?> program, String[] args) throws ReflectiveOperationException {
    Class<?> configuration = Class.forName("org.apache.hadoop.conf.Configuration");
    Method runner =
        Class.forName("org.apache.hadoop.util.ToolRunner").getMethod("run", configuration, tool, String[].class);
    Object instance = program.getConstructor().newInstance();
    return (Integer) runner.invoke(null, configuration.getConstructor().newInstance(), instance, args);
  }

  private static Class<?> hadoopTool() {
    return find("org.apache.hadoop.util.Tool");
  }

  private static Class<?> find(String name) {
    try {
      return Class.forName(name);
    } catch (ClassNotFoundException absent) {
      return null;
    }
  }
}
