// Lists the faults that the engine once had, and that the simulation must find.

import type { MonthMutant } from './mutant.ts';

const NO_WRAPPED_KEYS = [
  'return !devices.every(hasKey);',
  'return false;',
  'clients/core/src/features/whispers/wrapped-key-writer.ts',
] as const;

const VOID_RULES = ['isCautious(it.rule, before)', 'false'] as const;
const NOTHING_PRIVATE = [
  'return opened !== undefined && poolSeq < opened.seq;',
  'return false;',
  'clients/core/src/pool/rules/keeping.ts',
] as const;
const OPEN_CHAT =
  'a1 invite i0 1; b1 join i0; a1 create; in team; a1 invite i1 1; b1 join i1; meet; a1 chat b; in chat; a1 send m1; meet; in team; b1 chat a; meet; in chat; a1 send m2; meet';

export const MUTANTS: readonly MonthMutant[] = [
  {
    id: 'former-keys',
    mistake: 'a removal ends only the newest keys of a device',
    file: 'clients/core/src/features/account/shut-out.ts',
    edits: [
      ['devices.flatMap((id) => withFormerIds(revocations, id))', 'devices'],
      [
        'withFormerIds({ formerOf }, toHex(id))',
        'toHex(id)',
        'clients/core/src/identity/chains/ended-devices.ts',
      ],
    ],
    seed: 1,
    steps:
      'level 3; a1 copy; hours 1500; a1 come; seconds 5; a1 go; a2 sign-in browser; a2 shut-out a1; a3 from-copy a1; a2 send m1; meet',
    violates: 'removed',
  },
  {
    id: 'open-invite',
    mistake: 'the invites of a removed device end only with its logs, which need the history',
    file: 'clients/core/src/engine/follow-up.ts',
    edits: [['return isKnown ? {', 'return false ? {']],
    seed: 1,
    steps:
      'a1 invite i1 1; a1 go; a2 sign-in browser; a2 shut-out a1; b1 find i1; a2 send m1; meet',
    violates: 'removed',
  },
  {
    id: 'stale-whisper',
    mistake: 'a whisper is sealed once, to the devices that its author happens to know',
    file: 'clients/core/src/features/whispers/whispers.ts',
    edits: [
      ['if (session.online) await', 'if (false) await'],
      ['await follower.readMembersOfSmallPools();', '', 'clients/core/src/engine/catch-up.ts'],
      NO_WRAPPED_KEYS,
    ],
    seed: 1,
    steps:
      'a1 invite i0 2; b1 join i0; a1 go; b1 go; b2 sign-in browser; b2 shut-out b1; b2 go; a1 whisper m1 b; gather',
    violates: 'same',
  },
  {
    id: 'untold-removal',
    mistake: 'only the servers tell of a removal',
    file: 'clients/core/src/pool/removal/removal-exchange.ts',
    edits: [["peer.send({ type: 'removal', envelope });", '']],
    seed: 1,
    steps:
      'a1 invite i0 2; b1 join i0; c1 join i0; meet; b1 send m2; seconds 2; a1 send m3; seconds 2; b1 lose-server; c1 lose-server; a1 remove c; a1 send m1; meet',
    violates: 'removed',
  },
  {
    id: 'lasting-edit',
    mistake: 'an edit expires by its own time',
    file: 'clients/core/src/records/logs/expired-bodies.ts',
    edits: [['if (message === undefined) return false;', 'return false;']],
    seed: 1,
    steps: 'a1 kept-days 7; a1 send m1; hours 100; a1 edit m1 e2; hours 100; meet',
    violates: 'gone',
  },
  {
    id: 'lasting-transfer',
    mistake: 'the history of files forgets only those that were deleted, and not expired ones',
    file: 'clients/core/src/features/files/transfer-history.ts',
    edits: [['openPool.logs.isDeleted(record)', 'openPool.logs.showsRetraction(record)']],
    seed: 1,
    steps: 'a1 kept-days 7; a1 file m1; hours 200; meet',
    violates: 'gone',
  },
  {
    id: 'cut-logs',
    mistake: 'a removal hides all that the remover lacked',
    file: 'clients/core/src/records/logs/log-ends.ts',
    edits: [['return this.isDisowned(logKey) ? this', 'return true ? this']],
    seed: 1,
    steps:
      'a1 invite i0 2; b1 join i0; c1 join i0; a1 go; c1 send m1; meet; b1 go; c1 go; a1 remove c; b1 come; meet',
    violates: 'stays',
  },
  {
    id: 'returning-limit',
    mistake: 'a time limit returns when the device that has lifted it is removed',
    file: 'clients/core/src/pool/rules/rules.ts',
    edits: [VOID_RULES],
    seed: 1,
    steps:
      'a1 invite i0 2; b1 join i0; a1 kept-days 7; a2 sign-in browser; meet; a2 go; a1 kept-days 0; b1 send m1; meet; a1 go; b1 go; hours 220; a2 shut-out a1; hours 25; meet; a2 go; b1 come; meet',
    violates: 'stays',
  },
  {
    id: 'returning-history',
    mistake: 'newcomers get the history when the device that has hidden it is removed',
    file: 'clients/core/src/pool/rules/rules.ts',
    edits: [VOID_RULES],
    seed: 1,
    steps:
      'a1 invite i0 1; b1 join i0; a1 role b owner; a2 sign-in browser; b1 send m1; meet; a2 go; a1 history sinceJoining; meet; a1 go; b1 go; a2 shut-out a1; hours 25; meet; a2 go; b1 come; meet; b1 invite i1 1; c1 join i1; seconds 60; c1 lacks m1',
    violates: 'private',
  },
  {
    id: 'open-chat',
    mistake: '"Add people" shows a private chat to a third person',
    file: 'clients/core/src/features/pools/create.ts',
    edits: [['openPool.authors.chatPeople !== undefined', 'false'], NOTHING_PRIVATE],
    seed: 1,
    steps: `${OPEN_CHAT}; a1 invite i2 1; c1 join i2; meet`,
    violates: 'private',
  },
  {
    id: 'same-oldest',
    mistake: 'all devices make room by dropping the same oldest files',
    file: 'clients/core/src/blocks/files/keepers.ts',
    edits: [["if (holders.length === 0) return 'only';", "return 'spare';"]],
    seed: 1,
    steps:
      'a1 invite i0 1; b1 join i0; a1 small-disk 1; b1 small-disk 1; a1 file m1; meet; a1 file m2; meet; hours 1; a1 file m3; meet',
    violates: 'kept',
  },
  {
    id: 'hasty-end',
    mistake: 'a device that is behind ends the logs of a lost one at once',
    file: 'clients/core/src/engine/follow-up.ts',
    edits: [['mayWait && mayLackRecords(openPool, id)', 'false']],
    seed: 1,
    steps:
      'a1 invite i0 2; b1 join i0; a1 send m1; a2 sign-in browser; meet; a2 go; a1 send m2; meet; a1 go; b1 go; a2 shut-out a1; meet; a2 go; b1 come; meet; b1 shows m2',
    violates: 'stays',
  },
  {
    id: 'unread-box',
    mistake: 'what waits in the mailbox is lost when its author leaves from a new phone',
    file: 'clients/core/src/mailbox/mail/reader.ts',
    edits: [['await this.#components.removals.review();', '']],
    seed: 1,
    steps:
      'use-mailbox apart; a1 invite i0 2; b1 join i0; a1 come; seconds 15; b1 send m1; seconds 15; b2 sign-in browser; seconds 15; b2 remove b; gather; a1 shows m1',
    violates: 'stays',
  },
  {
    id: 'newest-unread',
    mistake: 'the unread messages are found by counting back from the end',
    file: 'clients/core/src/pool/pool-view-builder.ts',
    edits: [
      [
        '...this.#openPool.unread.view(),',
        `...this.#openPool.unread.view(),
        unreadRuns: newest
          .filter(({ mine, kind }) => !mine && (kind === 'text' || kind === 'file'))
          .reverse()
          .slice(0, this.#openPool.unread.view().unread)
          .map(({ id }) => positionOfEntry(id))
          .reduce((runs, [log, seq]) => ({ ...runs, [log]: [[seq, seq + 1], ...(runs[log] ?? [])] }), {}),`,
      ],
      [
        'const OWN_POOL_NAME',
        "import { positionOfEntry } from '../records/logs/entry-id.ts';\nconst OWN_POOL_NAME",
      ],
    ],
    seed: 1,
    steps:
      'a1 invite i0 2; b1 join i0; c1 join i0; a1 go; b1 go; c1 send m1; c1 go; a1 send m2; b1 come; meet; b1 read all; c1 come; meet',
    violates: 'unread',
  },
  {
    id: 'passed-absent',
    mistake:
      'a read mark passes a deleted message that nobody has seen, and a ruling brings it back',
    file: 'clients/core/src/pool/unread/unread-messages.ts',
    edits: [['this.#absent.add(logKey, [seq, seq + 1]);', '']],
    seed: 1,
    steps:
      'a1 invite i0 2; b1 join i0; c1 join i0; a1 role c owner; a1 send m1; a1 send m2; meet; a1 go; c1 delete m1; meet; b1 read all; seconds 5; c1 go; b1 go; a1 remove c; b1 come; meet; a1 disown c; meet; meet',
    violates: 'unread',
  },
  {
    id: 'returning-deletion',
    mistake: 'a deletion that the remover lacked is undone without a ruling',
    file: 'clients/core/src/records/logs/unconfirmed-records.ts',
    edits: [['this.#deps.ends.disowns(record) && ', '']],
    seed: 1,
    steps:
      'a1 invite i0 2; b1 join i0; c1 join i0; a1 role c owner; a1 send m1; meet; a1 go; c1 delete m1; meet; c1 go; b1 go; a1 remove c; b1 come; meet',
    violates: 'gone',
  },
  {
    id: 'ungranted-whisper',
    mistake: 'a new device gets no key of a whisper whose other person has left',
    file: 'clients/core/src/features/whispers/wrapped-key-writer.ts',
    edits: [['? other : openPool.userId', '? other : other']],
    seed: 24,
    steps:
      'use-mailbox apart; a1 invite i0 3; b1 join i0; c1 join i0; a1 role b owner; c1 whisper m1 a; seconds 15; a1 come; seconds 15; a1 remove a; c2 sign-in browser; gather',
    violates: 'same',
  },
  {
    id: 'open-is-read',
    mistake: 'a pool on the screen counts as wholly read',
    file: 'clients/core/src/engine/signed-in.ts',
    edits: [['isShown && !this.#screen.scrolled.includes(openPool.id)', 'isShown']],
    seed: 1,
    steps: 'a1 invite i0 2; b1 join i0; a1 read all; b1 send m1; meet',
    violates: 'unread',
  },
  {
    id: 'stored-is-delivered',
    mistake: 'a whisper counts as delivered on a device that cannot open it',
    file: 'clients/core/src/features/whispers/whispers.ts',
    edits: [['if (chain === undefined) return 0;', 'return holding.length;'], NO_WRAPPED_KEYS],
    seed: 1,
    steps: 'a1 invite i0 2; b1 join i0; b1 go; a1 whisper m1 b; b2 sign-in browser; meet',
    violates: 'delivered',
  },
  {
    id: 'lasting-draft',
    mistake: 'a draft stays on a device that gets its message through a member',
    file: 'clients/core/src/features/own-devices/drafts.ts',
    edits: [['return since.some(', 'return [].some(']],
    seed: 1,
    steps:
      'a1 invite i0 2; b1 join i0; a2 sign-in browser; a1 draft m1; meet; a2 go; a1 send m1; meet; a1 go; a2 come; meet',
    violates: 'drafts',
  },
  {
    id: 'replaced-notes',
    mistake:
      'a picture, pin or reaction does not return when the one that replaced it stops counting',
    file: 'clients/core/src/records/logs/end-enforcer.ts',
    edits: [
      ['isExpiringRelation(record) || record', 'record'],
      ['reader.show(await reader.readState());', ''],
    ],
    seed: 1,
    steps:
      'a1 invite i0 2; b1 join i0; c1 join i0; a1 role b owner; a1 picture 1; b1 send m1; b1 pin m1 on; b1 react m1 on; meet; a1 go; b1 picture 2; b1 pin m1 off; b1 react m1 off; meet; b1 go; c1 go; a1 remove b; a1 go; c1 come; c1 restart',
    violates: 'restart',
  },
];
