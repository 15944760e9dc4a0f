// Builds the texts that the agent and its commands print about the mailbox.

import { bytesInWords } from '@rockpool/client-core/for-commands';
import type { MailboxState } from './api.ts';

const ERRORS = {
  down: 'The mailbox does not answer. Until it does, messages arrive only while devices are online together. Nothing is lost.',
  full: 'The mailbox is full. What does not fit arrives when devices are online together. Whoever runs the servers can give it more room.',
  emptied: 'The mailbox has lost what waited there. This device is leaving it there again.',
  faulty:
    'The mailbox has returned damaged data, which this device ignores. Some messages may come late. If this lasts, tell whoever runs the servers.',
};

const WAITS_FOR_KEY =
  'Messages wait in the mailbox. This device can open them once another device of the pool has been online.';

export function errorsInWords(state: Pick<MailboxState, 'trouble' | 'waitsForKey'>): string[] {
  return [
    ...(state.trouble ? [ERRORS[state.trouble]] : []),
    ...(state.waitsForKey ? [WAITS_FOR_KEY] : []),
  ];
}

export function stateInWords(state: MailboxState): readonly string[] {
  const { pool, isOn, server } = state;
  if (!isOn) {
    const off = server ? `The mailbox of ${pool.name} is off` : 'These servers have no mailbox';
    return [`${off}, so messages arrive only while devices are online together.`];
  }
  const large = server ? `Files over ${bytesInWords(server.fileBytesMax)} and links` : 'Links';
  return [
    `The mailbox of ${pool.name} is on. Messages and files wait on the server for up to 30 days, and it cannot read them.`,
    `${large} for visitors stay direct.`,
    ...errorsInWords(state),
  ];
}
