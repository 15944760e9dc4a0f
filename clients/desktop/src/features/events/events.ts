// Adds the plans of events to messages.

import type { MessageEvents } from '../../agent/message-events.ts';
import type { PlanFacts } from './api.ts';

export const events: MessageEvents = {
  fieldsOf({ event }) {
    if (event === undefined) return {};
    const plan: PlanFacts = {
      ...event.plan,
      next: event.next.start,
      isCancelled: event.isCancelled,
    };
    return { plan };
  },

  inWords({ plan }) {
    if (plan === undefined) return undefined;
    const { title, next, zone, place, notes, repeat, isCancelled } = plan;
    const line = [title, `${next.replace('T', ' ')} (${zone})`, place].filter(Boolean).join(' · ');
    return {
      mark: [isCancelled && 'cancelled', repeat, 'event'].filter(Boolean).join(' '),
      text: [line, notes].filter(Boolean).join('\n'),
    };
  },
};
