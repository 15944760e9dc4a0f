// Implements `rockpool pools app-pass`, `app-passes` and `end-app-pass`.

import { type Terminal, UsageError } from '@rockpool/cli';
import { isAppOrigin } from '@rockpool/protocol/app-origin';
import { APP_PASS_LIFE_MAX_MS } from '@rockpool/protocol/limits';
import { choose, shortId } from '../../agent/choose.ts';
import { localTime } from '../../cli/local-time.ts';
import { textTable } from '../../cli/text-table.ts';
import { type AgentOptions, type AgentTask, poolOf } from '../../cli/with-agent.ts';
import { AgentError } from '../../platform/agent-errors.ts';
import { jsonLine, plainLine } from '../../platform/plain-text.ts';
import { APPS } from './requests.ts';

const DAYS_MAX = APP_PASS_LIFE_MAX_MS / (24 * 3600 * 1000);

type Use = Pick<AgentTask, 'agent' | 'server'> & { readonly terminal: Terminal };

interface Options extends AgentOptions {
  readonly origin?: string | undefined;
  readonly days?: string | undefined;
}

export const appPassActions = {
  'app-pass': {
    takes: ['POOL'],
    prepare([choice = '']: readonly string[], options: Options) {
      const wanted = {
        ...(options.origin !== undefined && { origin: readOrigin(options.origin) }),
        ...(options.days !== undefined && { days: readDays(options.days) }),
      };
      return async ({ agent, server, terminal }: Use) => {
        if (server === undefined) throw new AgentError('AGENT_NOT_LINKED');
        const { id: pool, name } = await poolOf(agent, choice);
        const made = await agent.request(APPS.makeAppPass, { pool, server, ...wanted });
        if (options.json === true) return terminal.out(jsonLine({ event: 'appPass', ...made }));
        terminal.out(made.pass);
        terminal.error(
          plainLine(
            `Put this secret into ROCKPOOL_APP_PASS. It enters rooms of ${name} in your name until ${localTime(made.expiryMs)}. To end it: rockpool pools end-app-pass ${shortId(made.id)}`,
          ),
        );
      };
    },
  },
  'app-passes': {
    takes: [],
    prepare(_: readonly string[], { json }: Options) {
      return async ({ agent, terminal }: Use) => {
        const passes = await agent.request(APPS.appPasses, {});
        if (json === true) {
          for (const pass of passes) terminal.out(jsonLine({ event: 'appPass', ...pass }));
        } else if (passes.length === 0) {
          terminal.error('This device has no app passes. Make one: rockpool pools app-pass POOL');
        } else {
          const rows = passes.map(({ id, pool, origin = 'programs', expiryMs, isEnding }) => {
            const ends = isEnding ? 'once the servers have its end' : localTime(expiryMs);
            return [shortId(id), pool.name, origin, ends];
          });
          terminal.out(textTable(['pass', 'pool', 'for', 'ends'], rows));
        }
      };
    },
  },
  'end-app-pass': {
    takes: ['PASS'],
    prepare([choice = '']: readonly string[], { json }: Options) {
      return async ({ agent, terminal }: Use) => {
        const passes = await agent.request(APPS.appPasses, {});
        const { id } = choose(
          passes.map(({ id, origin = 'programs' }) => ({ id, name: origin })),
          choice,
        );
        await agent.request(APPS.endAppPass, { id });
        if (json === true) terminal.out(jsonLine({ event: 'appPassEnded', id }));
        else terminal.error('The pass no longer works.');
      };
    },
  },
};

function readOrigin(text: string): string {
  const origin = URL.parse(text)?.origin ?? '';
  if (isAppOrigin(origin)) return origin;
  throw new UsageError('--origin takes https://HOST, or http://localhost:PORT');
}

function readDays(text: string): number {
  const days = /^\d{1,3}$/.test(text) ? Number(text) : 0;
  if (days < 1 || days > DAYS_MAX)
    throw new UsageError(`--days takes a number from 1 to ${DAYS_MAX}`);
  return days;
}
