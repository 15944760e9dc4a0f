// [REC-16] [POOL-15] [CLI-20] Whose word on a removal counts, and what lies beyond the end of a log.

import { mutantsOf } from './tested-mutant.ts';

const source = (name: string) => `clients/core/src/pool/removal/${name}.ts`;
const test = (name: string) => `clients/core/test/pool/${name}.test.ts`;

export const REMOVAL_MUTANTS = [
  ...mutantsOf(source('rulers'), test('rulers'), [
    ['a ruling from before the removal counts', ' || header.poolSeq < subject.sinceSeq', ''],
    ['a device that is shut out rules', '? isInTime : header', '? true : header'],
    [
      'a late ruling of a lost device counts',
      'wroteInTime(device, header.ms)',
      'wroteInTime(device, 0)',
    ],
    [
      'a ruling beyond the end of its own log counts',
      'header.seq < ownEnd.count',
      'header.seq <= ownEnd.count',
    ],
    ['a borrowed computer rules', ' || members.isTemporary(header.device)', ''],
    ["anybody rules on another's lost device", 'authors.userOf(device) === subject.user && ', ''],
    ['a lost device rules on itself', ' && device !== subject.id', ''],
    ['a member rules on a former member', ': authors.citesOwnership(ruling)', ': true'],
    ['a borrowed computer is asked', "found?.entry.capability !== 'full'", '!found'],
    ['a device that is shut out is asked', ' || !members.mayWrite(device))', ')'],
    ["anybody is asked about another's lost device", '? user === subject.user :', '? true :'],
    [
      'a member is asked about a former member',
      "members.all().get(user)?.entry.role === 'owner'",
      'true',
    ],
  ]),
  ...mutantsOf(source('witnessed-rules'), test('unconfirmed-rules'), [
    ['a witness brings a rule within the end', 'return isBeyondEnd && ', 'return '],
    ['a witness brings a disowned rule', ' && !logs.ends.disowns({ logKey, header })', ''],
    ['a witness brings any record', ' && mayBeCautious({ header, wire })', ''],
    ['no rule is taken from a witness', 'rules.length > 0', 'false'],
  ]),
  ...mutantsOf(source('read-tail'), test('rulers'), [
    ['a record may have another body', ' || !validateBody(signed.value, wire).ok', ''],
    ['a record may have any seq', 'header.seq === end.count && ', ''],
    ['a record may follow another one', ' && equalBytes(header.previous, end.id)', ''],
    [
      'a record may be of another log',
      ' || logKeyOf(header.device, header.incarnation) !== logKey',
      '',
    ],
    [
      'a record needs no signature',
      'if (!(await isSigned(deps, signed.value))) return undefined;',
      '',
    ],
    ["a member's setting is listed as a rule", 'if (deps.citesOwnership(record))', 'if (true)'],
  ]),
  ...mutantsOf(source('review'), test('rulers'), [
    ['anybody is told of unconfirmed records', '.filter(([key]) => hasSay(peer.device, key))', ''],
    ['anybody gets unconfirmed records', 'hasSay(peer.device, logKey) && ', ''],
    ['a ruler gets what is hidden from them', 'await sentTo(peer.device, stored)', 'stored'],
    ['anybody is asked', 'hasSay(device, logKey) && !logs', '!logs'],
    ['what was disowned is asked about again', ' && !logs.ends.isDisowned(logKey)', ''],
    [
      "a lost device's records are kept unasked",
      ' || this.#deps.isShutOut(deviceOf(logKey)))',
      ')',
    ],
    ['any kind is kept unasked', " && afterRemoval !== 'asked'", ''],
    ['what follows a deletion is kept unasked', 'header.seq === keepable.count && ', ''],
    ['what leads to no proven record is kept unasked', 'if (isProof(wire)) proven', 'proven'],
    [
      'an unnamed log is kept although the statement had room',
      ' || !chainEnds.isFull(subject.id)',
      '',
    ],
    ["a lost device's unnamed log is kept unasked", 'return !mayBeStolen && ', 'return '],
    ['anybody corrects the chain', ' || !hasSay(device, logKey)) continue', ') continue'],
  ]),
  ...mutantsOf('protocol/src/records/kinds/messages.ts', test('rulers'), [
    ['a deletion is kept unasked', 'isLasting:', "afterRemoval: 'kept', isLasting:"],
    ['an edit is kept unasked', 'hasReceipts:', "afterRemoval: 'kept', hasReceipts:"],
  ]),
  ...mutantsOf('protocol/src/records/kinds/pool.ts', test('rulers'), [
    ["an owner's setting is kept unasked", 'standingRank:', "afterRemoval: 'kept', standingRank:"],
  ]),
  ...mutantsOf(source('chain-ends'), test('suspensions'), [
    [
      "a member's end overrides that of their lost device",
      'this.#endIn(ofDevice?.logs, logKey) ?? this.#endIn(ofUser?.logs, logKey)',
      'this.#endIn(ofUser?.logs, logKey) ?? this.#endIn(ofDevice?.logs, logKey)',
    ],
    ["a lost device's unnamed log goes on", 'ofDevice !== undefined || (', '('],
    ["a former member's unnamed log goes on", '!this.#deps.isMember(user)', 'false'],
    ['the new log of somebody who has joined again ends', ' && !this.#deps.isMember(user)', ''],
    [
      'owners rule on a lost device after a removal in version 1',
      'ofDevice && atSeq < (ofDevice.removedSeq ?? Infinity) ? device : user',
      "this.#ended.has(user ?? '') ? user : device",
    ],
    ['a correction ends earlier rulings', 'sinceSeq: ended.firstSeq', 'sinceSeq: ended.newest.seq'],
  ]),
  ...mutantsOf(source('chain-ends'), test('named-rulings'), [
    ['any last record of a log counts as a named ruling', 'count === 0 ? [last] : []', '[last]'],
    ['a named ruling moves an end of the chain', ' && this.endOf(logKey)?.count === 0', ''],
  ]),
  ...mutantsOf('clients/core/src/records/logs/log-ends.ts', test('named-rulings'), [
    ['a named ruling hides records', '(keeps && deps.chainLeavesTo', '(deps.chainLeavesTo'],
    ['the ruling of a second try is ignored', ' && !isRepeated', ''],
  ]),
  ...mutantsOf(source('chain-ends'), test('replaced-ends'), [
    ["a removal leaves the member's own ends", 'ended.logs.delete(name);', ''],
    [
      "the ends of a member's lost device stay",
      'author === user || this.#hasLeft',
      'this.#hasLeft',
    ],
    ["a correction vouches for a leaver's ends", ' || this.#hasLeft.get(user))', ')'],
    ["a removal replaces another removal's ends", 'if (author === user || ', 'if (true || '],
    [
      "nobody rules on a removed member's lost device",
      ' && atSeq < (ofDevice.removedSeq ?? Infinity)',
      '',
    ],
  ]),
  ...mutantsOf(source('member-ends'), test('replaced-ends'), [
    ['a removal repeats a false count', 'log.length < count ?', 'false ?'],
    ['a removal shortens an earlier one', 'openPool.chainEnds.lastingCount(log.key)', '0'],
  ]),
  ...mutantsOf(source('rulers'), test('replaced-ends'), [
    [
      "a removal takes back a person's disowning",
      'subjectOf(logKey, header.poolSeq)',
      'subjectOf(logKey)',
    ],
  ]),
  ...mutantsOf('clients/core/src/records/logs/log-ends.ts', test('replaced-ends'), [
    ["a removed member's rulings keep records", 'it.keeps && isEarlier(it) && isOwn(it)', 'false'],
    ['a disowning hides what the remover lacked', 'return isShorter ?', 'return false ?'],
    ['every removal takes back a disowning', 'return isShorter ?', 'return true ?'],
    ['what was disowned returns with a shorter log', 'return removal ? ', 'return false ? '],
  ]),
  ...mutantsOf(source('signed-removal'), test('suspensions'), [
    ["the end of a device's logs suspends its person", ' || statement.device !== undefined', ''],
    [
      'the former keys of a device are not suspended',
      'withFormerIds(deviceRevocations(chain), id)',
      'id',
    ],
    ['a link counts although a node has sent its place', 'seq < chain.entries.length', 'false'],
    ['an unknown device can sign', 'id, expiry: 0 }', 'id }'],
  ]),
  ...mutantsOf(source('suspensions'), test('suspensions'), [
    ['a removal suspends other people too', 'if (!equalRefs(removal.user, user)) continue;', ''],
    ['a removal holds in other pools too', ' && equalRefs(removal.pool, pool)', ''],
    [
      "a device's removal suspends all of its person",
      'removal.devices?.includes(device)',
      'removal.devices',
    ],
    ['a removal needs no signature', ' && (await chains.verify(checks))', ''],
    [
      'a removal needs no right',
      'checks !== undefined && (await chains.verify(checks))',
      'await chains.verify(checks ?? [])',
    ],
    ['a removal outlasts the link at its place', 'isSettled(chains, it) || ', ''],
    ["a removal outlasts its signer's right", ' || !this.#checksOf(it, forced)', ''],
    [
      'a suspended device removes others',
      'if (author && isSuspended(',
      'if (false && isSuspended(',
    ],
    [
      'a device that was shut out counts as signed out',
      '({ isSignOut }) => !isSignOut',
      '({ pool }) => pool',
    ],
    ['signing out takes removals back', '({ isSignOut }) => !isSignOut', '() => true'],
    ["somebody's own leaving ends itself", 'isOwn ? undefined : pool', 'pool'],
    ['a suspended member removes others', 'isOwn ? undefined : pool', 'undefined'],
  ]),
  ...mutantsOf(source('removal-exchange'), test('suspensions'), [
    [
      'a device is told only after the pool has begun to send',
      '    this.#sendNewRemovals(peer, listener);\n    const handlers = connect();',
      '    const handlers = connect();\n    this.#sendNewRemovals(peer, listener);',
    ],
    ['frames pass while a removal is verified', '        waiting = [];\n', ''],
    ['frames pass after a removal that cannot be judged', 'if (!isKnown) return peer.close();', ''],
    [
      'somebody who has joined again is told of as removed',
      ' || findMember(state, user)) return []',
      ') return []',
    ],
    ["another pool's removal is told", 'it.pool ? equalRefs(it.pool, pool) :', 'it.pool ? true :'],
    ["a stranger's lost device is told of", ': findMember(state, it.user))', ': true)'],
    ['lost devices are not told of', '[...newest, ...ofMembers', '[...ofMembers'],
    ['former members are not told of', '...ofMembers, ...shown]', '...shown]'],
    ['what other devices have shown is not passed on', ', ...shown]', ']'],
  ]),
];
