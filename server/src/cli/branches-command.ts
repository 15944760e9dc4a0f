// `rockpool branches`: after a restore, devices may return conflicting histories (branches) of one account or pool.
// If the nodes cannot choose one automatically, the operator chooses with this command.

import { command } from '@rockpool/cli';
import { askBranches, ControlError, sendBranchChoice } from '../control/control-client.ts';
import type { BranchesAnswer, UndecidedChain } from '../control/control-messages.ts';
import { chainsOf } from '../phrases.ts';
import { startedNodeDirectory } from './wait-for-start.ts';

/** Hashes are shortened to this many characters, which is enough to be unique and short enough to type. */
const HASH_CHARACTERS_SHOWN = 16;

export const branchesCommand = command({
  name: 'branches',
  summary: 'lists accounts and pools with two histories after a restore, and chooses one of them',
  forms: ['[--take] [--json] [--data]'],
  options: {
    take: { value: 'HASH', help: 'chooses the history that is listed with this hash' },
    data: { value: 'DIR', help: 'the data directory of a running node (else ROCKPOOL_DATA)' },
    json: { help: 'prints one JSON object' },
  },
  async run(context) {
    const { terminal, options } = context;
    const data = await startedNodeDirectory(
      context,
      options.data,
      options.take ? 'ready' : 'answering',
    );
    try {
      if (options.take !== undefined) {
        await sendBranchChoice(data, options.take);
        terminal.out(
          'The history is chosen. The account or pool accepts changes again; the other history is kept as evidence.',
        );
        return 0;
      }
      const answer = await askBranches(data);
      terminal.out(options.json === true ? JSON.stringify(answer) : branchesText(answer));
      return 0;
    } catch (error) {
      if (!(error instanceof ControlError)) throw error;
      terminal.error(error.message);
      return 1;
    }
  },
});

function branchesText({ undecided, more, overruled }: BranchesAnswer): string {
  const lines = undecided.flatMap(chainText);
  if (undecided.length === 0) lines.push('No account or pool needs a choice.');
  else {
    lines.push(
      'Ask the people concerned which history is right, then run: rockpool branches --take HASH.',
      'Devices that have the other history keep it and tell their user.',
    );
  }
  if (more > 0) lines.push(`Not listed yet: ${chainsOf(more)}. Choose for those above first.`);
  const { links, chains } = overruled;
  if (links > 0) {
    const count = links === 1 ? '1 link' : `${links} links`;
    lines.push(
      `Kept as evidence: ${count} of histories that were not chosen, from ${chainsOf(chains)}.`,
    );
  }
  return lines.join('\n');
}

function chainText({ chain, id, account, branches }: UndecidedChain): readonly string[] {
  const name = chain === 'user' ? 'account' : 'pool';
  return [
    `${name} ${account ?? id.slice(0, HASH_CHARACTERS_SHOWN)}`,
    ...branches.map(({ tip, links, newestMs, signer }) => {
      const at = new Date(newestMs).toISOString();
      const by = signer.slice(0, HASH_CHARACTERS_SHOWN);
      return `    ${tip.slice(0, HASH_CHARACTERS_SHOWN)}  links ${links}, the newest from ${at}, signed by ${by}`;
    }),
  ];
}
