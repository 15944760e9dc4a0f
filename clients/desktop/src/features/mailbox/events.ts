// Adds the mark to the person's own messages.

import { deliveryMark } from '@rockpool/client-core';
import type { MessageEvents } from '../../agent/message-events.ts';

export const events: MessageEvents = {
  fieldsOf(entry, _named, pool) {
    const mark = deliveryMark(entry, pool);
    return mark === undefined ? {} : { delivery: mark.state };
  },
};
