// Makes and removes the account's paper key.

import { p256 } from '@noble/curves/nist.js';
import {
  type Bytes,
  equalBytes,
  NO_PAPER_KEY,
  PAPER_SECRET_BYTES,
  paperKeyHash,
  paperPrivateKey,
  paperText,
  readPaperText,
  type Signature,
  signInput,
} from '@rockpool/protocol';
import type { CryptoPort } from '../../base/ports.ts';
import type { ActionResult } from '../../base/result.ts';
import { failedBy, succeeded } from '../../base/result.ts';
import type { FeatureContext } from '../../engine/context.ts';
import { newestState } from '../../identity/chains/held-chain.ts';
import { changeAccount, refuseOldCluster } from '../account/change-account.ts';

export interface PaperKey {
  readonly point: Bytes;
  readonly priv: Bytes;
  sign(message: Bytes): Promise<Bytes>;
}

/** The key pair that the 16 bytes on the paper stand for. */
export function paperKeyOf(crypto: CryptoPort, secret: Bytes): PaperKey {
  const priv = paperPrivateKey(secret);
  const point = p256.getPublicKey(priv, false);
  return { point, priv, sign: (message) => crypto.signWithInviteKey(priv, point, message) };
}

export async function signByPaperKey({ point, sign }: PaperKey, link: Bytes): Promise<Signature> {
  return { by: 'recovery', key: point, sig: await sign(signInput('stmt', link)) };
}

/** Returns the text for a new paper, which is stored nowhere. It opens nothing before `addPaperKey`. */
export function createPaperKey(engine: FeatureContext): ActionResult<string> {
  const text = paperText(engine.platform.random.bytes(PAPER_SECRET_BYTES));
  return refuseOldCluster(engine) ?? succeeded(text);
}

/** The account takes this paper key. The former one is void from then on. */
export async function addPaperKey(engine: FeatureContext, text: string): Promise<ActionResult> {
  const secret = readPaperText(text);
  if (!secret.ok) return failedBy(secret);
  const paper = paperKeyOf(engine.platform.crypto, secret.value);
  const recovery = paperKeyHash(paper.point);
  const done = await changeAccount(engine, ({ credentials }) => ({
    change: { recovery },
    signers: credentials.map(({ id }) => id),
    paperKeySigns: (link) => signByPaperKey(paper, link),
  }));
  // The answer of the node may be lost, and then the former paper is void already.
  return done.ok || (await hasPaperKey(engine, recovery)) ? succeeded() : done;
}

export function removePaperKey(engine: FeatureContext): Promise<ActionResult> {
  return changeAccount(engine, ({ credentials }) => {
    return { change: { recovery: NO_PAPER_KEY }, signers: credentials.map(({ id }) => id) };
  });
}

async function hasPaperKey(engine: FeatureContext, hash: Bytes): Promise<boolean> {
  const user = engine.account()?.user;
  if (user === undefined || (await engine.session.connection('auth')) === undefined) return false;
  await engine.chains.refreshUser(user);
  const chain = engine.chains.user(user);
  const { recovery } = chain === undefined ? {} : newestState(chain);
  return recovery !== undefined && equalBytes(recovery, hash);
}
