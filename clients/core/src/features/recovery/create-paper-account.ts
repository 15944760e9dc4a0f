// [CLI-46] Creates an account that has a paper key and no passkey. That takes two chain entries: the genesis, and one
// that adds the paper key. The device signs in only once a node has both, so that an interruption never leaves the
// person in an account that their paper key cannot recover.

import {
  type Bytes,
  chainEntryHash,
  encodeCbor,
  encodeEnvelope,
  equalBytes,
  friendlyName,
  paperKeyHash,
  readPaperText,
  registrationChallenge,
  userHandle,
} from '@rockpool/protocol';
import type { ActionResult } from '../../base/result.ts';
import { failureFromRefusal } from '../../base/result.ts';
import type { FeatureContext } from '../../engine/context.ts';
import type { Account } from '../../identity/account.ts';
import { PLACEHOLDER_ID } from '../../identity/chains/placeholder.ts';
import { type PaperKey, paperKeyOf, signByPaperKey } from '../../identity/paper-signer.ts';
import type { NodeConnection } from '../../net/session/node-connection.ts';
import {
  type AccountChoices,
  type Admission,
  admissionFields,
  createDraft,
  requestWithRetries,
  signGenesis,
} from '../sign-in/create-account.ts';
import { registerAccount } from '../sign-in/sign-in.ts';
import { finishAccount, storeUnfinished } from '../sign-in/unfinished-account.ts';
import { failed } from './api.ts';
import { attest, coseKeyOf, type Party, signAsPlaceholder } from './placeholder-credential.ts';

interface SignedAccount {
  readonly paperPoint: Bytes;
  readonly coseKey: Bytes;
  readonly handle: Bytes;
  readonly account: Account;
  readonly genesis: Bytes;
  /** This is the envelope of the chain entry that names the paper key. */
  readonly change: Bytes;
}

/**
 * Remembers the signed chain entries, so that a retry with the same paper key creates no second account. Nodes map each
 * paper key to one account, and would delete that mapping when they drop the abandoned first account.
 */
const tried = new WeakMap<FeatureContext, SignedAccount>();

export async function createPaperAccount(
  engine: FeatureContext,
  text: string,
  choices: AccountChoices,
): Promise<ActionResult> {
  const secret = readPaperText(text);
  if (!secret.ok) return failed('PAPER_KEY_MISTYPED');
  const paper = paperKeyOf(engine.platform.crypto, secret.value);
  return registerAccount(engine, choices, (connection, admission) =>
    create(engine, connection, admission, { ...choices, paper }),
  );
}

async function create(
  engine: FeatureContext,
  connection: NodeConnection,
  admission: Admission,
  { name, isRestorable, paper }: AccountChoices & { readonly paper: PaperKey },
): Promise<ActionResult> {
  const { hello } = connection;
  if (hello === undefined) return failed('OFFLINE');
  const party = { rpId: hello.rpId, origin: engine.platform.sockets.origin };
  const before = tried.get(engine);
  const isSame = before !== undefined && equalBytes(before.paperPoint, paper.point);
  const signed = isSame ? before : await signAccount(engine, hello.realm, party, paper);
  tried.set(engine, signed);
  const { account, handle, genesis, change } = signed;
  const unfinished = {
    v: 1,
    account: { v: 1, ...account },
    profile: { v: 1, ...friendlyName(handle), ...(name !== '' && { name }) },
    isRestorable: isRestorable ? 1 : 0,
    change,
  } as const;
  await storeUnfinished(engine, unfinished);
  const answer = await requestWithRetries(engine, connection, {
    type: 'register',
    genesis,
    ...attest(party, signed.coseKey, registrationChallenge(hello.nonce, handle)),
    ...(await admissionFields(engine, admission, hello.realm, handle)),
  });
  if (answer === 'closed' || !answer.ok)
    return failureFromRefusal(answer === 'closed' ? 'offline' : answer);
  const done = await finishAccount(engine, connection, unfinished);
  if (done.ok) tried.delete(engine);
  return done;
}

/** The genesis needs a passkey, so a placeholder is made in software. Its private key exists only during this call. */
async function signAccount(
  engine: FeatureContext,
  realm: Bytes,
  party: Party,
  paper: PaperKey,
): Promise<SignedAccount> {
  const { crypto } = engine.platform;
  const pair = await crypto.createInviteKey();
  const coseKey = coseKeyOf(pair.pub);
  const draft = await createDraft(engine, false);
  const credential = { id: PLACEHOLDER_ID, key: coseKey, rpId: party.rpId };
  const { account, genesis } = await signGenesis(engine, realm, draft, credential);
  const { user } = account;
  const place = { v: 1, kind: 'user.change', user, seq: 1, prev: user[1] };
  const recovery = paperKeyHash(paper.point);
  const chainEntry = encodeCbor({ ...place, time: engine.session.nowMs(), recovery });
  const sigs = [
    await signAsPlaceholder(crypto, party, pair, chainEntryHash(chainEntry)),
    await signByPaperKey(paper, chainEntry),
  ];
  const handle = userHandle(draft.points.sign, draft.salt);
  const change = encodeEnvelope({ v: 1, link: chainEntry, sigs });
  return { paperPoint: paper.point, coseKey, handle, account, genesis, change };
}
