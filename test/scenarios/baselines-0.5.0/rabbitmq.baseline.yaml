# What a run writes, without any value. Compare a run with it: cluster-observer changes --baseline FILE --check
version: 1
changes:
  rabbitmq/baselines/queues/orders:postgres://app:correcthorse@dbhost/shop:
    type: queue
    written: 1
