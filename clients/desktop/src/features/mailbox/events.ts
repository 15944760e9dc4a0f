// Adds the delivery status to the events for the person's own messages.

import { deliveryStatus } from '@rockpool/client-core';
import type { MessageEvents } from '../../agent/message-events.ts';

export const events: MessageEvents = {
  fieldsOf(entry, _named, pool) {
    const status = deliveryStatus(entry, pool);
    return status === undefined ? {} : { delivery: status.state };
  },
};
