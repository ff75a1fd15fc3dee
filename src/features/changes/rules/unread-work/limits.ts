/** Deliveries of one message from which it is in a loop. Usual retry policies give up after three to five. */
export const MIN_LOOP_DELIVERIES = 10;
