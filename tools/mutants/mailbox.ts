// [BOX-5] to [BOX-20] What a device checks before it trusts a key, encrypts with it, or gives it to somebody.

import { mutantsOf } from './tested-mutant.ts';

const source = (name: string) => `clients/core/src/mailbox/${name}.ts`;
const test = (name: string) => `clients/core/test/features/mailbox/${name}.test.ts`;

const REVOCATIONS = 'clients/core/src/identity/chains/ended-devices.ts';
const THIEVES = 'clients/core/test/features/restore/hostile.test.ts';

export const MAILBOX_MUTANTS = [
  ...mutantsOf(REVOCATIONS, test('key-rules'), [
    ["a borrowed computer's end counts", "capability === 'full'", 'true'],
    [
      'only the first ending counts',
      "if (capability === 'full')",
      "if (capability === 'full' && newestSeq < 0)",
    ],
  ]),
  ...mutantsOf(REVOCATIONS, THIEVES, [
    ['a removed passkey is no ending', 'statement.passkeys || ', ''],
    ['expired keys outlast an ending', '&& expiry > (', '&& Infinity > ('],
  ]),
  ...mutantsOf('clients/core/src/features/restore/keyrings.ts', THIEVES, [
    ['an opener needs no proof', 'isVouchedFor(crypto, it, chain)', 'true'],
    ['the halves of a pair need not fit', ' && isMatchingPair(crypto, it)', ''],
    ['a damaged ring stays', ' || !this.#merged.has(toHex(name)))', ')'],
  ]),
  ...mutantsOf(source('key-rules'), test('key-rules'), [
    ["a member's chain that is too new is ignored", 'members.isNewer ||', ''],
    [
      "a pool's chain that is too new is ignored",
      "deps.chains.isNewer('pool', openPool.ref) ||",
      '',
    ],
    [
      'a removal that only devices have shown is ignored',
      '!revocation && members.isRemoved(id)',
      'false',
    ],
    ['a removal in the chain stops all sealing', '!revocation && members', 'members'],
    ['an invite without history is ignored', 'wasTold || rules', 'rules'],
    ['a history that was opened stays hidden', ' && !rules.wasOpenedSince(seq)', ''],
    ['the rule that hides the history is ignored', ' || rules.hidesHistoryFrom(seq) === true', ''],
    ['a third person in a chat is not late', 'opened && !opened.people.includes(user)', 'false'],
    ['the two people of a chat are late', ' && !opened.people.includes(user)', ''],
    [
      "a chat's private record is sealed for all",
      'authors.openedChat && keeping.isPrivate(written)',
      'false',
    ],
    ['what cites a join is hidden from the joiner', 'poolSeq < join.seq && ', ''],
    ['what is later than a join is hidden from the joiner', ' && ms < join.ms', ''],
    [
      'only the last late member counts',
      'Math.min(FOR_ALL, ...later.map(({ seq }) => seq))',
      'later.at(-1)?.seq ?? FOR_ALL',
    ],
    ['a late member gets the key of their own join', '?? -1) < before', '?? -1) <= before'],
    [
      'a key for more members seals',
      'seq < key.before === seq < before',
      'seq < key.before || seq >= before',
    ],
    [
      'a key for fewer members seals',
      'seq < key.before === seq < before',
      'seq >= key.before || seq < before',
    ],
    ['the key of an unknown device seals', 'maker !== undefined &&', 'maker === undefined ||'],
    ['the key of an ended device seals', 'maker.revocation === undefined &&', ''],
    ['the key of a former member seals', 'members.has(maker.user) &&', ''],
    [
      "a late member's key seals earlier messages",
      'this.admits(toHex(maker.user[1]), key.before) &&',
      '',
    ],
    ['a key with an unknown head seals', 'this.hasHead(key) &&', ''],
    [
      'a key from before the end of a membership seals',
      'endedThen === (members.state.former?.length ?? 0) &&',
      '',
    ],
    [
      'a key from before the end of a device seals',
      'equalBytes(encodeCbor(key.endings), this.#encodedRevocations)',
      'true',
    ],
    ['the hash of a head is not compared', ' && equalBytes(state.head, hash)', ''],
    [
      'the hash of an ending is not compared',
      ' && equalBytes(head.subarray(0, SHORT_ID_BYTES), hash)',
      '',
    ],
    ['a key with an unknown head is granted', 'if (!this.hasHead(key)) return [];', ''],
    ['a member with an unknown ending gets a grant', '!unknown.has(member) && ', ''],
    ['a late member gets a grant', ' && this.admits(user, key.before)', ''],
    [
      'a borrowed computer gets a grant',
      "entry.capability === 'full' && (this.#openPool",
      '(this.#openPool',
    ],
    ['an ended device gets a grant', 'this.#openPool.device(id) || awaited', 'true || awaited'],
  ]),
  ...mutantsOf(source('key-reader'), test('keys'), [
    [
      'a key counts under the name of another',
      'if (toHex(id) !== shortHex(stream.name)) return [];',
      '',
    ],
    ["another pool's key counts", 'equalBytes(pool, ref[1]) &&', ''],
    ['a key counts for another account', 'equalBytes(maker.user[1], user[1]) &&', ''],
    ["a borrowed computer's key counts", "maker.entry.capability === 'full'", 'true'],
    [
      'the signature is not verified',
      'await deps.platform.crypto.verifyP256(maker.sign, message, sig)',
      'true',
    ],
    ['a key of an unknown device counts', 'it.sig && isAlive', 'isAlive'],
    [
      'a grant may have another secret',
      ' || !equalBytes(hashOf(secret), key.statement.secret)',
      '',
    ],
    ['a key from the future counts', 'ms < nowMs + CLOCK_SKEW_MAX_MS && ', ''],
    ['a key counts for ever', 'nowMs < ms + MAILBOX_KEY_LIFE_MAX_MS', 'true'],
    ['an account has any number of keys', 'it.slice(0, KEYS_PER_ACCOUNT_MAX)', 'it'],
    ['a grant is not bound to its device', ', keyId, device);', ', keyId);'],
  ]),
  ...mutantsOf(source('keys'), test('keys'), [
    [
      'a key is chosen before the device may seal',
      '      this.#checkAllowed();\n      if (!this.#deps.isF',
      '      if (!this.#deps.isF',
    ],
    ['a device seals before it has read the chains', '!mayEncrypt() || ', ''],
    ['a device seals in a forked pool', 'openPool.isSendingPaused || ', ''],
    ['a device seals while it may miss a removal', ' || this.rules.mayMissRemoval', ''],
    ['the chain of a resting pool is not read', '!this.#deps.isFollowed()', 'false'],
    ["an ending in another's key is not looked up", '!this.#hasReadRevocations)', 'false)'],
    [
      'a new key does not make its endings looked up',
      'if (hasNew) this.#hasReadRevocations = false;',
      '',
    ],
    ['the last check ignores a pause', 'void {\n    this.#checkAllowed();', 'void {'],
    ['the last check ignores a new ending', '!this.rules.excludesAllEnded(statement))', 'false)'],
    ['an old key seals', 'nowMs < statement.ms + KEY_ROTATION_MS', 'true'],
    ['a key that an ended device has is chosen', 'this.rules.excludesAllEnded(statement) &&', ''],
    ['a key for other members is chosen', 'this.rules.hasSameAudience(statement, before)', 'true'],
    [
      "a key is made without reading the pool's chain",
      '    await this.chains.read([openPool.ref]);\n',
      '',
    ],
    [
      "a key is made without reading the members' chains",
      'await this.chains.read([...openPool.members.all().values()].map(({ entry }) => entry.user));',
      '',
    ],
    [
      'a key is for all who join later',
      'Math.min(before, head[0] + 1)',
      'Math.min(before, 2 ** 30)',
    ],
    ['a key is for late members too', 'Math.min(before, head[0] + 1)', 'head[0] + 1'],
  ]),
  ...mutantsOf(source('key-wrapper'), test('keys'), [
    [
      "a key is granted without reading the recipients' chains",
      'await this.#deps.keys.chains.read(this.#withoutWrappedKey(key).map(({ user }) => user));',
      '',
    ],
    [
      'a grant is sent after a pause has begun',
      '    this.#deps.checkAllowed();\n    const allowed',
      '    const allowed',
    ],
    ['a grant is sent to a device that has just ended', 'allowed.has(toHex(device))', 'true'],
  ]),
  ...mutantsOf(source('fresh-chains'), test('keys'), [
    ['a chain counts as read without a server', "result === 'offline' || ", ''],
    [
      'a chain counts as read after a passing refusal',
      "typeof result === 'object' && isTransient(result.code)",
      'false',
    ],
  ]),
  ...mutantsOf(source('statuses'), test('authority'), [
    ["a status counts in another's stream", ' || !equalBytes(author.user[1], stream.account)', ''],
    ["another pool's status counts", 'equalBytes(status.pool, ref[1]) &&', ''],
    [
      'a status needs no signature',
      '(await deps.platform.crypto.verifyP256(',
      '(await ((..._) => true)(',
    ],
    [
      'a status that does not verify counts as empty',
      'if (encrypted !== undefined && !isSigned) return undefined;',
      '',
    ],
    [
      'an earlier status replaces a later one',
      'read.ms < (this.all.get(device)?.ms ?? 0)',
      'false',
    ],
    ["a former member's status is a receipt", 'members.isRemoved(device) || ', ''],
    [
      "an ended device's status is a receipt",
      ' || members.device(device)?.revocation !== undefined',
      '',
    ],
    [
      'a status is sent without the last check',
      'if (key !== undefined) this.#keys.checkEncryption([key]);',
      '',
    ],
  ]),
  ...mutantsOf(source('switch'), test('mailbox-removals'), [
    ["a removed owner's unconfirmed switch counts", 'it && toHex(it) === subject.user', 'it'],
    [
      "a lost device's unconfirmed switch counts",
      'members.device(device)?.revocation?.isShutOut',
      'false',
    ],
  ]),
  ...mutantsOf(source('switch'), test('authority'), [
    ["a member's setting counts", '!openPool.authors.citesOwnership(record)', 'false'],
    ["a member's device sends the switch", ' || !this.#openPool.isOwner', ''],
    [
      'an unconfirmed setting counts',
      'this.#openPool.authors.isUnconfirmed(newest.position)',
      'false',
    ],
  ]),
  ...mutantsOf('clients/core/src/features/mailbox/mailbox.ts', test('authority'), [
    ['a member may choose', "if (!openPool.isOwner) return failed('POOL_OWNERS_ONLY');", ''],
  ]),
  ...mutantsOf(source('service'), test('authority'), [
    ['a borrowed computer uses the mailbox', ' || isTemporaryDevice(this.engine)', ''],
  ]),
  ...mutantsOf(source('mail/writer'), test('authority'), [
    [
      'a device seals before it has read the chains',
      ' && this.#components.service.hasReadChains',
      '',
    ],
    ['records go while the switch is off', 'if (!this.#components.switch.isOn) return false;', ''],
    [
      'files go while the switch is off',
      'while (this.isReady && this.#components.switch.isOn)',
      'while (this.isReady)',
    ],
    [
      'a status is sealed while the switch is off',
      'write(update, this.#components.switch)',
      'write(update, { isOn: true, lacksProof: false })',
    ],
  ]),
  ...mutantsOf(source('drops'), test('authority'), [
    [
      'an owner drops for the acts of others',
      'it.isOwn && this.#openPool.isOwner',
      'this.#openPool.isOwner',
    ],
    ['a member drops the items of others', 'it.isOwn && this.#openPool.isOwner', 'it.isOwn'],
  ]),
  ...mutantsOf(source('upload-records'), test('authority'), [
    [
      'records are sent without the last check',
      'keys.checkEncryption(encrypted.map(({ key }) => key));',
      '',
    ],
    ['earlier records are sealed for late members', '!keys.rules.hasLateMembers', 'true'],
    ['an edit is sealed for more than its message', ', keys.rules.beforeFor(edited.header)', ''],
    ['a late member seals earlier records', ' && keys.rules.admits(openPool.userId, before)', ''],
    [
      "another's stream counts as the author's",
      '!needs.isOwn(logKey) || toHex(stream.account) === openPool.userId',
      'true',
    ],
  ]),
  ...mutantsOf(source('upload-files'), test('authority'), [
    [
      "another's blocks count as the author's",
      '!entry.mine || toHex(stream.account) === openPool.userId',
      'true',
    ],
  ]),
  ...mutantsOf(source('upload-blocks'), test('authority'), [
    [
      'blocks are sent without the last check',
      'keys.checkEncryption(parts.map(({ key }) => key));',
      '',
    ],
    [
      'an earlier file is sealed for late members',
      'keys.forEncryption(before)',
      'keys.forEncryption(Infinity)',
    ],
    ['a late member seals an earlier file', ' || !keys.rules.admits(openPool.userId, before)', ''],
    ['a whispered file has no reader', '...(reader && { reader }),', ''],
  ]),
  ...mutantsOf(source('offers'), test('authority'), [
    ["a whispered file needs only the pool's key", 'cipher.withWhisper(whisperKey)', 'cipher'],
    [
      'anybody can work out the tag of a whispered file',
      'tagOf(this.entry.id, this.whisperKey)',
      'tagOf(this.entry.id)',
    ],
  ]),
  ...mutantsOf(source('cipher'), test('keys'), [
    ['an item opens in another stream', '[kind, name, from, to]', '[kind, from, to]'],
    ['an item opens in another range', '[kind, name, from, to]', '[kind, name]'],
  ]),
  ...mutantsOf(source('removals'), test('authority'), [
    [
      'what was not listed at a removal is kept unasked',
      'listed.has(toHex(streamFingerprint(stream)))',
      'true',
    ],
    [
      'a stream that has grown since counts as listed',
      `tagOf(\`\${id}/\${version}/\${ranges.join()}\`)`,
      'tagOf(id)',
    ],
  ]),
  ...mutantsOf(
    'clients/core/src/features/forwarding/forward.ts',
    'clients/core/test/features/forwarding-refused.test.ts',
    [
      [
        'a message goes into a forked pool',
        'if (openPool.isSendingPaused) return pausedFailure(openPool.view().alarm);',
        '',
      ],
      ['a message goes into a pool that was left', '!openPool?.isMember', '!openPool'],
    ],
  ),
];
