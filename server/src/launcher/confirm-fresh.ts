// Asks for confirmation before --fresh deletes accounts and pools.

import { existsSync, readdirSync } from 'node:fs';
import type { CommandContext } from '@rockpool/cli';
import { askOperator } from '../ask-operator.ts';
import { isNodeDirectory } from '../node-directory.ts';

/** Resolves to true if there is nothing to lose, or if the operator agrees. */
export async function confirmFresh(
  { terminal, stopped }: Pick<CommandContext, 'terminal' | 'stopped'>,
  dataDir: string,
  yes: boolean,
): Promise<boolean> {
  if (!existsSync(dataDir) || !readdirSync(dataDir).some(isNodeDirectory)) return true;
  const interrupted = new AbortController();
  void stopped.then(() => interrupted.abort());
  const question = `This deletes all accounts and pools in ${dataDir}. Continue?`;
  return await askOperator(terminal, question, { yes, signal: interrupted.signal });
}
