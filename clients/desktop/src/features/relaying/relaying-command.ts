// Implements `rockpool relaying`, which shows what this device relays for other members, and sets the quota.

import { command, parseSize, UsageError } from '@rockpool/cli';
import { bytesInWords, deviceInWords } from '@rockpool/client-core/for-commands';
import { localTime } from '../../cli/local-time.ts';
import { AGENT_OPTIONS, EXIT_CODES, withAgent } from '../../cli/with-agent.ts';
import { jsonLine, plainLine } from '../../platform/plain-text.ts';
import type { RelayingSummary } from './requests.ts';
import { RELAYING } from './requests.ts';

export const relayingCommand = command({
  name: 'relaying',
  summary: 'shows and limits what this device passes on between other members',
  forms: ['[--quota] [--json]'],
  about: [
    'Two devices without a direct path connect through a third one of their pool, which cannot read their data.',
    "This has nothing to do with the server's relay (TURN).",
  ].join('\n'),
  options: {
    quota: {
      value: 'SIZE|off',
      help: 'how much this device relays in a day, such as 2GB; off: nothing. The agent remembers it',
    },
    ...AGENT_OPTIONS,
  },
  notes: EXIT_CODES,
  run(context) {
    const { options } = context;
    const change = options.quota === undefined ? {} : { bytesPerDay: readQuota(options.quota) };
    return withAgent(context, options, async ({ agent }) => {
      const relaying = await agent.request(RELAYING.relaying, { ...change });
      context.terminal.out(
        options.json ? jsonLine({ event: 'relaying', ...relaying }) : relayingInWords(relaying),
      );
    });
  },
});

/** The word `none` is refused, because it means no limit for other size options but would read as the opposite here. */
function readQuota(typed: string): number {
  const bytes = ['off', 'no', '0'].includes(typed.trim().toLowerCase()) ? 0 : parseSize(typed);
  if (bytes !== undefined) return bytes;
  throw new UsageError('--quota takes a size with its unit, such as 2GB, or off');
}

function relayingInWords(relaying: RelayingSummary): string {
  const { bytesPerDay, usedBytes, resetMs, pause, pairs } = relaying;
  if (pause === 'off') return 'This device relays nothing. To change that, use --quota.';
  const pauses = {
    usedUp: `Paused until ${localTime(resetMs)}: the quota is used up.`,
    metered: 'Paused while this device is on a metered network.',
    battery: 'Paused while the battery is low.',
  };
  const connected = pairs.map(({ pool, devices }) =>
    plainLine(`${pool.name}: ${devices.map(deviceInWords).join(' and ')}`),
  );
  const now =
    pairs.length === 0 ? 'Nobody is connected through it now.' : 'Connected through it now:';
  return [
    `This device has relayed ${bytesInWords(usedBytes)} of ${bytesInWords(bytesPerDay)} today. It cannot read what it passes on.`,
    ...(pause === undefined ? [[now, ...connected].join('\n  ')] : [pauses[pause]]),
  ].join('\n');
}
