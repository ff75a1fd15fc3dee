package shop;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.datatype.jsr310.JavaTimeModule;
import java.io.Serializable;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.*;
import java.util.*;
import java.util.concurrent.*;
import java.util.concurrent.atomic.*;
import java.util.function.*;
import net.rubyeye.xmemcached.transcoders.SerializingTranscoder;
import org.apache.kafka.common.serialization.*;
import org.springframework.data.redis.serializer.*;

/** Prints one line of JSON for each writer and type; see `Series` in fixtures.ts. Java computes the answers. */
public class ValueWriters {
  public static class Cart implements Serializable {
    public Object field;
  }

  enum Status { NEW, PAID, SENT }

  /** `content` gives what a condition means by a value: a BigDecimal, an Instant, a String, or a list of them. */
  record Type(String name, List<?> values, Function<Object, Object> content) {}

  static Random random;
  static final List<Type> TYPES = new ArrayList<>();
  static final List<String> WORDS = List.of("gift", "sale", "bulk", "new", "fragile");

  static <T> void add(String name, int count, Supplier<T> next, Function<T, Object> content, List<T> edges) {
    var values = new ArrayList<T>(edges);
    while (values.size() < count) values.add(next.get());
    TYPES.add(new Type(name, values, value -> content.apply((T) value)));
  }

  static <T> void number(String name, int count, Supplier<T> next, T... edges) {
    add(name, count, next, value -> new BigDecimal(value.toString()), List.of(edges));
  }

  static <T> void time(String name, Function<Instant, T> make, Function<T, Object> content) {
    Supplier<T> next = () -> make.apply(Instant.ofEpochMilli(1_760_000_000_000L + random.nextLong(30_000_000_000L)));
    add(name, 12, next, content, List.of());
  }

  static void words(String name, Function<List<String>, Collection<String>> make) {
    Supplier<Collection<String>> next = () -> make.apply(new ArrayList<>(new TreeSet<>(List.of(word(), word()))));
    add(name, 12, next, ArrayList::new, List.of());
  }

  static String word() {
    return WORDS.get(random.nextInt(WORDS.size()));
  }

  static void addTypes() {
    number("Integer", 40, () -> random.nextInt(20_000), 53, 12345, 0, -1, 48, 0x31323334);
    number("Long", 40, () -> random.nextLong(20_000), 53L, 12345L, 0L, -1L, 1L << 40);
    number("Short", 12, () -> (short) random.nextInt(5_000), (short) 53);
    number("Byte", 12, () -> (byte) random.nextInt(), (byte) 53);
    number("Double", 200, () -> random.nextInt(3_000) / 10.0, 116.6, 0.0, -2.5);
    number("Float", 100, () -> random.nextInt(3_000) / 10f, 12.2f, 0.1f);
    number("BigDecimal", 12, () -> BigDecimal.valueOf(random.nextInt(30_000), 2), new BigDecimal("0E-8"), new BigDecimal("1E+3"));
    number("BigInteger", 12, () -> new BigInteger(70, random), BigInteger.ZERO);
    number("AtomicInteger", 12, () -> new AtomicInteger(random.nextInt(100)));
    number("AtomicLong", 12, () -> new AtomicLong(random.nextInt(100)));
    add("String", 40, () -> word() + String.format("%04d", random.nextInt(50)), value -> value, List.of("ORDER-17", "A1B2C3D4"));
    add("Status", 12, () -> Status.values()[random.nextInt(3)], Status::name, List.of());
    add("UUID", 12, () -> new UUID(random.nextLong(), random.nextLong()), UUID::toString, List.of());
    add("StringBuilder", 12, () -> new StringBuilder(word()), StringBuilder::toString, List.of());
    add("URI", 12, () -> java.net.URI.create("urn:" + word()), Object::toString, List.of());
    add("Currency", 12, () -> Currency.getInstance(random.nextBoolean() ? "EUR" : "NOK"), Object::toString, List.of());
    add("Locale", 12, () -> random.nextBoolean() ? Locale.GERMANY : Locale.ENGLISH, Object::toString, List.of());
    time("Date", Date::from, Date::toInstant);
    time("Timestamp", java.sql.Timestamp::from, java.sql.Timestamp::toInstant);
    time("sql.Date", at -> java.sql.Date.valueOf(LocalDate.ofInstant(at, ZoneOffset.UTC)), java.sql.Date::toLocalDate);
    time("Calendar", at -> GregorianCalendar.from(at.atZone(ZoneId.of("Europe/Oslo"))), Calendar::toInstant);
    time("Instant", at -> at, at -> at);
    time("LocalDate", at -> LocalDate.ofInstant(at, ZoneOffset.UTC), day -> day);
    time("ZonedDateTime", at -> at.atZone(ZoneId.of("Europe/Berlin")), ZonedDateTime::toInstant);
    time("YearMonth", at -> YearMonth.from(at.atZone(ZoneOffset.UTC)), YearMonth::toString);
    words("ArrayList", items -> items);
    words("List.of", List::copyOf);
    words("HashSet", HashSet::new);
    words("singletonList", items -> Collections.singletonList(items.get(0)));
    words("singleton", items -> Collections.singleton(items.get(0)));
    words("Vector", Vector::new);
    words("synchronizedList", Collections::synchronizedList);
    words("synchronizedSet", items -> Collections.synchronizedSet(new HashSet<>(items)));
    words("unmodifiableSortedSet", items -> Collections.unmodifiableSortedSet(new TreeSet<>(items)));
    words("CopyOnWriteArrayList", CopyOnWriteArrayList::new);
    words("CopyOnWriteArraySet", CopyOnWriteArraySet::new);
    words("ConcurrentLinkedQueue", ConcurrentLinkedQueue::new);
    words("PriorityQueue", PriorityQueue::new);
    add("Boolean", 12, random::nextBoolean, value -> value, List.of(true, false));
    Function<Instant, LocalDateTime> toLocal = at -> LocalDateTime.ofInstant(at, ZoneOffset.UTC);
    time("LocalDateTime", toLocal, at -> at);
    time("LocalDateTime without seconds", toLocal.andThen(at -> at.withNano(0).withSecond(0)), at -> at);
  }

  static List<Comparable<Object>> contents(Type type, Object value) {
    Object content = type.content.apply(value);
    return (List<Comparable<Object>>) (content instanceof List<?> list ? list : List.of(content));
  }

  static void print(String writer, Type type, String path, Function<Object, Map<String, Object>> store) throws Exception {
    var questions = new ArrayList<Object>();
    for (Object asked : type.values.subList(0, 3)) {
      Object operand = contents(type, asked).get(0);
      for (String operator : List.of("=", "<")) {
        Predicate<Comparable<Object>> holds = one -> operator.equals("=") ? one.compareTo(operand) == 0 : one.compareTo(operand) < 0;
        long count = type.values.stream().filter(value -> contents(type, value).stream().anyMatch(holds)).count();
        String typed = operand instanceof BigDecimal number ? number.toPlainString() : operand.toString();
        questions.add(Map.of("operator", operator, "operand", typed, "count", count));
      }
    }
    var series = new TreeMap<String, Object>(Map.of("writer", writer, "type", type.name, "path", path, "questions", questions));
    series.put("stored", type.values.stream().map(store).toList());
    if (type.content.apply(type.values.get(0)) instanceof BigDecimal)
      series.put("sum", type.values.stream().map(value -> (BigDecimal) type.content.apply(value)).reduce(BigDecimal::add).get().toPlainString());
    System.out.println(new ObjectMapper().writeValueAsString(series));
  }

  static Cart cart(Object value) {
    var cart = new Cart();
    cart.field = value;
    return cart;
  }

  public static void main(String[] args) throws Exception {
    TimeZone.setDefault(TimeZone.getTimeZone("UTC"));
    random = new Random(Long.parseLong(args[0]));
    addTypes();
    var jdk = new JdkSerializationRedisSerializer();
    var jackson = new GenericJackson2JsonRedisSerializer().configure(mapper -> mapper.registerModule(new JavaTimeModule()));
    var spy = new net.spy.memcached.transcoders.SerializingTranscoder();
    var xmemcached = new SerializingTranscoder();
    var scalars = Set.of("Integer", "Long", "Short", "Byte", "Double", "Float", "String", "Date", "BigDecimal", "Boolean");
    for (Type all : TYPES) {
      var type = new Type(all.name, all.values.subList(0, 12), all.content);
      Object first = type.values.get(0);
      print("jdk", type, "field", value -> Map.of("bytes", jdk.serialize(cart(value))));
      print("jackson", type, "field", value -> Map.of("bytes", jackson.serialize(cart(value))));
      if (scalars.contains(type.name)) {
        print("jdk", type, "", value -> Map.of("bytes", jdk.serialize(value)));
        print("spymemcached", all, "", value -> Map.of("bytes", spy.encode(value).getData(), "flags", spy.encode(value).getFlags()));
        print("xmemcached", all, "", value -> Map.of("bytes", xmemcached.encode(value).getData(), "flags", xmemcached.encode(value).getFlag()));
      }
      if (Set.of("Integer", "Long", "Short", "Double", "Float", "String", "UUID").contains(type.name)) {
        var serializer = ((Serde<Object>) Serdes.serdeFrom(first.getClass())).serializer();
        print("kafka", all, "", value -> Map.of("bytes", serializer.serialize("t", value)));
      }
    }
  }
}
