// `rockpool accounts`: lists the accounts, suspends or deletes them, and sets who may create one.

import { command, type Terminal, UsageError } from '@rockpool/cli';
import { USER_DEVICES_MAX, USER_POOLS_MAX } from '@rockpool/protocol';
import {
  askAccountChange,
  askAccountSettings,
  askAccountSettingsChange,
  ControlError,
} from '../control/control-client.ts';
import type { AccountChange } from '../control/control-messages.ts';
import { REGISTRATIONS } from '../directory/account-rows.ts';
import { printAccounts, settingsText } from './account-list.ts';
import { startedNodeDirectory } from './wait-for-start.ts';

const ID = /^[0-9a-f]{16}$/;
const DELETION =
  'shuts the account out for good, and erases its list of pools and its last use. Its public keys stay, because others verify their pools with them. So do its messages, and its place in each pool until an owner removes it';

export const accountsCommand = command({
  name: 'accounts',
  summary: 'lists accounts, suspends or deletes them, and sets who may create one',
  forms: [
    '[--json]',
    'suspend|resume|promote|demote ID…',
    'delete ID… [--yes]',
    'settings [--register] [--devices] [--pools] [--json]',
  ],
  about: 'Servers know no names: people find the id of their account under "Settings > Account".',
  terms: {
    suspend:
      'no node lets the devices of the account in. What is on them stays, and conversations that are open between devices go on',
    resume: 'lets them in again',
    promote:
      'makes it an administrator, who sees nodes and accounts in the web client, suspends, and changes settings',
    demote: 'ends that',
    delete: DELETION,
    settings:
      'shows who may create an account and how much each may have, or changes it for the whole cluster',
  },
  options: {
    register: {
      value: 'WHO',
      help: 'admin: only with a link of rockpool invite; invited: also with an invite to a pool; everybody',
      default: '',
    },
    devices: {
      value: 'N',
      help: `devices that each account may have, at most ${USER_DEVICES_MAX}; more than that stay signed in`,
      default: '',
    },
    pools: {
      value: 'N',
      help: `pools that each account may be in, at most ${USER_POOLS_MAX}; nobody loses one`,
      default: '',
    },
    yes: { help: 'confirms a deletion', default: false },
    data: { value: 'DIR', help: 'the data directory of a running node (else ROCKPOOL_DATA)' },
    json: { help: 'prints JSON; for the list one object a line', default: false },
  },
  async run(context) {
    const { terminal, options: values, positionals } = context;
    const { register, devices, pools, json } = values;
    const [word, ...ids] = positionals;
    const changes = { register, devices, pools };
    const isChange = Object.values(changes).some((text) => text !== '');
    if (isChange && word !== 'settings')
      throw new UsageError('these options belong to rockpool accounts settings');
    checkSettings(changes);
    if (word === 'delete' && !values.yes)
      throw new UsageError(`delete ${DELETION}. To go on, add --yes`);
    const data = () =>
      startedNodeDirectory(context, values.data, word === undefined ? 'answering' : 'ready');
    try {
      switch (word) {
        case undefined:
          return await printAccounts(await data(), terminal, json);
        case 'suspend':
        case 'resume':
        case 'promote':
        case 'demote':
        case 'delete':
          return await changeAccounts({ op: word, ids, data, terminal });
        case 'settings': {
          if (ids.length > 0) throw new UsageError(`settings does not take "${ids[0]}"`);
          const settings = isChange
            ? await askAccountSettingsChange(await data(), changes)
            : await askAccountSettings(await data());
          terminal.out(json ? JSON.stringify(settings) : settingsText(settings));
          return 0;
        }
        default:
          throw new UsageError(
            'rockpool accounts takes suspend, resume, promote, demote, delete, settings, or none of them',
          );
      }
    } catch (error) {
      if (!(error instanceof ControlError)) throw error;
      terminal.error(error.message);
      return 1;
    }
  },
});

function checkSettings(changes: { register: string; devices: string; pools: string }): void {
  const { register, devices, pools } = changes;
  if (register !== '' && !REGISTRATIONS.some((word) => word === register)) {
    throw new UsageError(`--register takes ${REGISTRATIONS.join(', ')}, not "${register}"`);
  }
  checkCount('--devices', devices, USER_DEVICES_MAX);
  checkCount('--pools', pools, USER_POOLS_MAX);
}

function checkCount(option: string, text: string, max: number): void {
  if (text === '' || (/^\d{1,3}$/.test(text) && Number(text) >= 1 && Number(text) <= max)) return;
  throw new UsageError(`${option} takes a number from 1 to ${max}, not "${text}"`);
}

const CHANGED: Readonly<Record<AccountChange, string>> = {
  suspend: 'is suspended: no node lets its devices in',
  resume: 'may connect again; its devices do so by themselves',
  promote: 'is an administrator; after a reload its page has "Administration"',
  demote: 'is no administrator',
  delete: 'is deleted; the owners of its pools should remove it there',
};

interface AccountsChange {
  readonly op: AccountChange;
  readonly ids: readonly string[];
  readonly data: () => Promise<string>;
  readonly terminal: Terminal;
}

/** If the node refuses an id, the error is printed and the remaining ids are still processed. */
async function changeAccounts({ op, ids, data, terminal }: AccountsChange): Promise<number> {
  const typed = ids.map((id) => id.toLowerCase());
  const wrong = typed.find((id) => !ID.test(id));
  if (ids.length === 0) throw new UsageError(`give the ID of each account to ${op}`);
  if (wrong !== undefined)
    throw new UsageError(`"${wrong}" is not the id of an account, which has 16 digits from 0 to f`);
  const dataDir = await data();
  let code = 0;
  for (const account of typed) {
    try {
      await askAccountChange(dataDir, op, account);
      terminal.out(`Account ${account} ${CHANGED[op]}.`);
    } catch (error) {
      if (!(error instanceof ControlError)) throw error;
      terminal.error(error.message);
      code = 1;
    }
  }
  return code;
}
