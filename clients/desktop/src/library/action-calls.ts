// Builds the library's calls for the actions that the engine declares for programs.

import type { Rockpool } from '@rockpool/client-core';
import { type ActionInput, PROGRAM_ACTIONS, type ProgramActionName } from '@rockpool/client-core';
import { act } from '../agent/act.ts';
import { ACTION_NAMES } from '../agent/program-actions.ts';
import type { Choice, MessageId } from './api.ts';
import { chosenMessage, typed } from './choices.ts';
import type { Connections } from './connections.ts';

export function actionCalls(connections: Connections): object {
  const call =
    (name: ProgramActionName) =>
    (...args: unknown[]) =>
      connections.call((agent) =>
        act(agent, name, ...(asTyped(name, args) as Parameters<Rockpool[typeof name]>)),
      );
  return Object.fromEntries(ACTION_NAMES.map((name) => [name, call(name)]));
}

function asTyped(name: ProgramActionName, args: readonly unknown[]): unknown[] {
  const { on, input }: { on: string; input: readonly ActionInput[] } = PROGRAM_ACTIONS[name];
  if (on !== 'pool') return [...args];
  const [pool, ...rest] = args;
  const given = rest.map((it, at) =>
    input[at] === 'entry' ? chosenMessage(it as MessageId).message : it,
  );
  return [typed(pool as Choice), ...given];
}
