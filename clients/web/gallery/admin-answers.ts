import type { AdminAnswer } from '@rockpool/client-core';
import type { AccountPage, AdminRequest, Overview } from '@rockpool/protocol';

const time = Date.UTC(2026, 10, 23, 9, 0);
const version = '0.5.0';
const PAGE = 4;

const well: Overview = {
  time,
  level: 2,
  groups: 17,
  findings: [],
  operator: { contact: 'ada@example.org', notice: '' },
  settings: { register: 'invited', devices: 32, pools: 64 },
  nodes: [
    {
      name: '1',
      state: 'ready',
      leads: 6,
      lag: 0,
      figures: { version, sockets: 1204, backupMs: time - 3e7 },
    },
    { name: '2', state: 'ready', leads: 6, lag: 3, figures: { version, sockets: 987 } },
    { name: '3', state: 'ready', leads: 5, lag: 0, figures: { version, sockets: 1011 } },
  ],
};

const error: Overview = {
  ...well,
  nodes: [
    ...well.nodes.slice(0, 1),
    { name: '2', state: 'silent', leads: 11 },
    { name: '3', state: 'away', leads: 0 },
  ],
  findings: [
    {
      tone: 'bad',
      words: 'node 3 is away',
      remedy:
        'Start it or repair the network; if data is lost, replace it (docs/operating/operations.md).',
    },
    {
      tone: 'fair',
      words: 'an upgrade is not finished',
      remedy: 'Update the nodes that rockpool upgrade lists as older or away.',
    },
  ],
};

const accounts: AccountPage['accounts'] = (
  ['active', 'active', 'suspended', 'closed', 'active'] as const
).map((state, at) => ({
  id: `${at}f08a1c2d4e5f607`,
  devices: at + 1,
  pools: 2,
  createdMs: time - 4e9,
  lastUse: '2026-11-22',
  state,
  admin: at === 0 ? 1 : 0,
}));

/** Undefined for a change. */
export function adminAnswer(request: AdminRequest, isWell: boolean): AdminAnswer | undefined {
  if (request.op === 'overview') return { overview: isWell ? well : error };
  if (request.op !== 'accounts') return undefined;
  const { prefix, from = '' } = request;
  const found = accounts.filter(({ id }) => id.startsWith(prefix) && id >= from);
  const [next] = found.splice(PAGE);
  return { page: { accounts: found, ...(next && { next: next.id }) } };
}
