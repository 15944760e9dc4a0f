// [WEL-3] to [WEL-6] What a device checks before it encrypts to an invite, and what it takes back.

import { mutantsOf } from './tested-mutant.ts';

const source = (name: string) => `clients/core/src/features/welcome/${name}.ts`;
const TEST = 'clients/core/test/features/welcome.test.ts';

export const WELCOME_MUTANTS = [
  ...mutantsOf(source('invites'), TEST, [
    ['a welcome grows after a member was removed', ' || !equalBytes(end.author, end.user)', ''],
    [
      'a welcome grows after an ending of somebody who has left',
      '    ...leaversSince(openPool, invite),\n',
      '',
    ],
    [
      'a welcome grows after a device was removed',
      'link.time >= then.timeMs || signedMs >= invite.time',
      'false',
    ],
    ['a welcome has history that the rule hides', '!isHidden && ', ''],
    ['a welcome has history that its invite hides', ' && !hides', ''],
    ['a private chat has a welcome', ' || openPool.authors.chatPeople !== undefined', ''],
  ]),
  ...mutantsOf(source('upload'), TEST, [
    ['a welcome outlasts the time limit', ', lifeOf(openPool, message.header.ms)', ''],
  ]),
  ...mutantsOf(source('drops'), TEST, [
    ['a welcome keeps a deleted message', 'logs.showsRetraction(record)', 'false'],
  ]),
];
