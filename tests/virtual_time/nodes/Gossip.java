// The node of examples/broadcast.go, with a scheduled thread pool.
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.util.*;
import java.util.concurrent.*;

public class Gossip {
  static final ScheduledExecutorService pool = Executors.newScheduledThreadPool(2);
  static final Set<String> values = new HashSet<>();
  static final Map<String, Set<String>> unacknowledged = new HashMap<>();
  static String name;

  // The scalar or the flat array after "key":
  static List<String> field(String line, String key) {
    List<String> words = new ArrayList<>();
    int begin = line.indexOf("\"" + key + "\":");
    if (begin < 0) return words;
    String rest = line.substring(begin + key.length() + 3);
    String value = new StringTokenizer(rest, rest.startsWith("[") ? "]" : ",}").nextToken();
    for (StringTokenizer tokens = new StringTokenizer(value, "[\", "); tokens.hasMoreTokens(); ) {
      words.add(tokens.nextToken());
    }
    return words;
  }

  static void send(String dest, String type, String fields) {
    System.out.println(
        "{\"src\":\"" + name + "\",\"dest\":\"" + dest + "\",\"body\":{\"type\":\"" + type + "\"" + fields + "}}");
  }

  static synchronized void handle(String line) {
    String src = field(line, "src").get(0);
    String type = field(line, "type").get(0);
    String fields = "";
    for (String id : field(line, "msg_id")) fields = ",\"in_reply_to\":" + id;
    switch (type) {
      case "init" -> {
        name = field(line, "node_id").get(0);
        for (String peer : field(line, "node_ids")) unacknowledged.put(peer, new HashSet<>());
        unacknowledged.remove(name);
      }
      case "broadcast" -> {
        values.addAll(field(line, "message"));
        for (Set<String> pending : unacknowledged.values()) pending.addAll(field(line, "message"));
      }
      case "read" -> fields += ",\"messages\":" + values;
      case "gossip" -> {
        values.addAll(field(line, "messages"));
        fields += ",\"messages\":" + field(line, "messages");
      }
      case "gossip_ok" -> {
        field(line, "messages").forEach(unacknowledged.get(src)::remove);
        return;
      }
      default -> {}
    }
    send(src, type + "_ok", fields);
  }

  static synchronized void retransmit() {
    unacknowledged.forEach((peer, pending) -> {
      if (!pending.isEmpty()) send(peer, "gossip", ",\"messages\":" + pending);
    });
    pool.schedule(Gossip::retransmit, 100 + (int) (100 * Math.random()), TimeUnit.MILLISECONDS);
  }

  public static void main(String[] arguments) {
    retransmit();
    new BufferedReader(new InputStreamReader(System.in)).lines().forEach(line -> pool.execute(() -> handle(line)));
    System.exit(0);
  }
}
