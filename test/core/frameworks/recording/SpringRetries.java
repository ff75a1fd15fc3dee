import java.util.Map;
import java.util.concurrent.*;
import org.apache.kafka.common.serialization.*;
import org.springframework.context.annotation.*;
import org.springframework.kafka.annotation.*;
import org.springframework.kafka.config.ConcurrentKafkaListenerContainerFactory;
import org.springframework.kafka.core.*;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;

/** A booking succeeds at its third attempt. A refund is sent twice by mistake, and always fails. Argument: the broker. */
@Configuration
@EnableKafka
public class SpringRetries {
  static Map<String, Object> config;
  static final CountDownLatch attempts = new CountDownLatch(3), deadLetters = new CountDownLatch(2);

  public static class Listeners {
    @RetryableTopic
    @KafkaListener(id = "bookings", topics = "bookings")
    public void book(String booking) {
      attempts.countDown();
      if (attempts.getCount() > 0) throw new IllegalStateException("try again");
    }

    @RetryableTopic(retryTopicSuffix = "-again")
    @KafkaListener(id = "refunds", topics = "refunds")
    public void refund(String refund) {
      throw new IllegalStateException("card declined");
    }

    @DltHandler
    public void giveUp(String value) {
      deadLetters.countDown();
    }
  }

  @Bean
  KafkaAdmin admin() {
    return new KafkaAdmin(config);
  }

  @Bean
  KafkaTemplate<String, String> kafkaTemplate() {
    return new KafkaTemplate<>(new DefaultKafkaProducerFactory<>(config, new StringSerializer(), new StringSerializer()));
  }

  @Bean
  ConcurrentKafkaListenerContainerFactory<String, String> kafkaListenerContainerFactory() {
    var factory = new ConcurrentKafkaListenerContainerFactory<String, String>();
    factory.setConsumerFactory(new DefaultKafkaConsumerFactory<>(config, new StringDeserializer(), new StringDeserializer()));
    return factory;
  }

  public static void main(String[] args) throws Exception {
    config = Map.of("bootstrap.servers", args[0], "auto.offset.reset", "earliest");
    try (var context = new AnnotationConfigApplicationContext(SpringRetries.class, ThreadPoolTaskScheduler.class, Listeners.class)) {
      var template = context.getBean(SpringRetries.class).kafkaTemplate();
      template.send("bookings", "B-1", "{\"seats\":2}");
      for (int copy = 0; copy < 2; copy++) template.send("refunds", "R-1", "{\"total\":40}");
      attempts.await();
      deadLetters.await();
    }
  }
}
