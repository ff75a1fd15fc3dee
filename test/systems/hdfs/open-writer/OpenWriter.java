import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.net.URI;
import java.util.Base64;
import java.util.HashMap;
import java.util.Map;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FSDataOutputStream;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;

/**
 * Writes as a streaming sink does. Each line of input has a path and chunks in Base64; each chunk is flushed, and the
 * files stay open until the input ends. A "+" before the path continues an open file. Arguments: the file system and the user.
 */
public class OpenWriter {
  public static void main(String[] args) throws Exception {
    try (FileSystem files = FileSystem.get(new URI(args[0]), new Configuration(), args[1])) {
      BufferedReader input = new BufferedReader(new InputStreamReader(System.in));
      Map<String, FSDataOutputStream> open = new HashMap<>();
      for (String line; (line = input.readLine()) != null; ) {
        String[] words = line.split(" ");
        boolean continues = words[0].startsWith("+");
        String path = words[0].substring(continues ? 1 : 0);
        if (!continues) open.put(path, files.create(new Path(path), true, 4096, (short) 1, 1024 * 1024));
        FSDataOutputStream out = open.get(path);
        for (int at = 1; at < words.length; at++) {
          out.write(Base64.getDecoder().decode(words[at]));
          out.hflush();
        }
        System.out.println("flushed");
      }
    }
  }
}
