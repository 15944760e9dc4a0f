// [BOX-1] [BOX-2] Who gets a ticket, and what it allows.

import { mutantsOf } from './tested-mutant.ts';

const source = (name: string) => `server/src/mailbox/${name}.ts`;
const test = (name: string) => `server/test/mailbox/${name}.test.ts`;

export const MAILBOX_SERVER_MUTANTS = [
  ...mutantsOf(source('ticket-issuer'), test('tickets.programs'), [
    ['a borrowed computer gets tickets', "asker?.entry.capability !== 'full'", '!asker'],
    ['a stranger gets a ticket', 'if (roles[place] === undefined) return new Uint8Array();', ''],
    ['a member gets the ticket of an owner', "roles[place] === 'owner' ? 1 : 0", '1'],
    ["anybody owns a person's own pool", 'equalRefs(pool, user))', 'pool[1] !== undefined)'],
    ["a member gets the founder's role", '=> equalRefs(member.user, user))', '=> member)'],
    ['a ticket lasts a day', '+ MAILBOX_TICKET_LIFE_MS', '+ 86_400_000'],
  ]),
  ...mutantsOf(source('ticket-checker'), test('authority'), [
    ['an expired ticket counts', ' || decoded.ticket.expiry <= this.#options.nowMs()', ''],
    ['any signature counts once a key is known', '&& fits(known)) return', ') return'],
    ['any signature counts under a new key', ' || !fits(key))', ')'],
    ['a replaced key still counts', '      this.#key = key;\n', ''],
  ]),
  ...mutantsOf(source('routes'), test('authority'), [
    [
      "a member's switch is read before it is refused",
      "name === 'switch' && !ticket.owner",
      'false',
    ],
    ['a wait goes on with an invalid ticket', 'ticket === undefined || store', 'ticket && store'],
  ]),
  ...mutantsOf(source('store'), test('authority'), [
    ['a member drops the items of others', '!asker.owner && named', 'false && named'],
    ['one own part lets a member drop others', 'named.some(', 'named.every('],
    ['a member turns the switch', "if (!asker.owner) throw new Refusal('forbidden');", ''],
  ]),
  ...mutantsOf(source('requests'), test('authority'), [
    ['an item loses its reader', 'item.reader && hex(item.reader)', 'undefined'],
  ]),
  ...mutantsOf(source('catalog/catalog'), test('authority'), [
    ['a box that is off takes items', "if (namespace.switch?.on === 0) return 'off';", ''],
    [
      'an item joins a stream of another reader',
      'row.reader !== (stream ?? same[0])?.reader',
      'false',
    ],
    ['a whispered file is listed for all', ' && isVisibleTo(viewer, stream),', ','],
    ['a whispered file is read by all', ' || !isVisibleTo(viewer, stream)', ''],
  ]),
];
