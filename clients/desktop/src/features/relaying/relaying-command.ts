// `rockpool relaying`: shows what this device relays for other members, and sets its quota.

import {
  type CommandContext,
  parseSize,
  readArguments,
  type Subcommand,
  UsageError,
} from '@rockpool/cli';
import { AGENT_OPTIONS, AGENT_OPTIONS_USAGE, withAgent } from '../../cli/with-agent.ts';
import type { RelayingSummary } from '../../control/reaching-messages.ts';
import { jsonLine } from '../../platform/plain-text.ts';
import { relayingInWords } from '../pools/pool-words.ts';

export const relayingCommand: Subcommand = {
  name: 'relaying',
  summary: 'shows and limits what this device passes on between other members',
  usage: [
    'rockpool relaying [--quota SIZE|off] [--json]',
    '',
    'Two devices without a direct path connect through a third one of their pool, which cannot read their data.',
    "This has nothing to do with the server's relay (TURN).",
    '',
    '  --quota SIZE       how much this device relays in a day, such as 2GB; off: nothing. The agent remembers it',
    AGENT_OPTIONS_USAGE,
  ].join('\n'),
  run(context: CommandContext): Promise<number> {
    const { values: options, positionals } = readArguments(context.args, {
      ...AGENT_OPTIONS,
      quota: { type: 'string' },
    });
    if (positionals.length > 0) {
      throw new UsageError('rockpool relaying takes only options, such as --quota 2GB');
    }
    const change = options.quota === undefined ? {} : { bytesPerDay: readQuota(options.quota) };
    return withAgent(context, options, async ({ agent }) => {
      const relaying = (await agent.request({ op: 'relaying', ...change })) as RelayingSummary;
      context.terminal.out(
        options.json ? jsonLine({ event: 'relaying', ...relaying }) : relayingInWords(relaying),
      );
    });
  },
};

/** `none` is refused: for the other sizes it means no limit, and here it reads like the opposite. */
function readQuota(typed: string): number {
  const bytes = ['off', 'no', '0'].includes(typed.trim().toLowerCase()) ? 0 : parseSize(typed);
  if (bytes !== undefined) return bytes;
  throw new UsageError('--quota takes a size with its unit, such as 2GB, or off');
}
