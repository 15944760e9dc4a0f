import { readFile } from 'node:fs/promises';
import { openMasterKey } from '../../src/platform/adapters/master-key.ts';
import { openDataDirectory } from '../../src/platform/data-directory.ts';
import { AgentProcess } from '../../testing/index.ts';
import type { TestPerson } from './test-person.ts';

/** Starts an agent and links it to this person's account. */
export async function linkAgent(dir: string, person: TestPerson): Promise<AgentProcess> {
  const agent = await AgentProcess.on(dir);
  await createCheapMasterKey(dir);
  agent.start('--server', person.origin);
  const { code } = await agent.event('code');
  const added = person.rockpool.addDevice(String(code));
  const { digits } = await agent.event('digits');
  if ((await person.digits()) !== digits) throw new Error('the digits differ');
  person.rockpool.answerDigits(true);
  agent.answer({ same: true });
  const result = await added;
  if (!result.ok) throw new Error(result.error.code);
  await agent.event('linked');
  return agent;
}

/** With the real cost, each start of the agent would spend half a second on its passphrase. Agents that tests start directly have that cost. */
export async function createCheapMasterKey(dir: string): Promise<void> {
  const passphrase = (await readFile(`${dir}.passphrase`, 'utf8')).trimEnd();
  await openMasterKey((await openDataDirectory(dir)).masterKeyFile, {
    keyring: undefined,
    passphrases: { ask: async () => passphrase },
    scryptCost: { costLog2: 4 },
  });
}
