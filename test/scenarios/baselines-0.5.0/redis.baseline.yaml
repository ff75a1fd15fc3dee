# What a run writes, without any value. Compare a run with it: cluster-observer changes --baseline FILE --check
version: 1
changes:
  redis/9/order:*:postgres://app:correcthorse@dbhost/shop:
    type: hash
    written: 2
    ttl: none
    fields:
      id: text
      to:erin.ray@example.com: text
      total: positive number
