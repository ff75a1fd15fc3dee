# What a run writes, without any value. Compare a run with it: cluster-observer changes --baseline FILE --check
version: 1
changes:
  memcached/order:*:postgres://app:correcthorse@dbhost/shop:
    type: item
    written: 2
    ttl: none
    fields:
      id: text
      roles.buyer: text
      roles.erin.ray@example.com: text
      roles.owner: text
      total: positive number
