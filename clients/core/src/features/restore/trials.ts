// [PER-13] Stores what passkey prompts on this device have shown: either that a passkey yields no PRF secret here, or
// the key pair derived from the passkey, which is kept until the passkey is in the account's chain.

import { type Bytes, encodeCbor, equalBytes } from '@rockpool/protocol';
import type { PasskeyFailure } from '../../base/ports.ts';
import { rowKeys } from '../../base/store/row-keys.ts';
import type { FeatureContext } from '../../engine/context.ts';
import type { UserChain } from '../../identity/chains/stored-chain.ts';
import {
  type Opener,
  openerChallenge,
  type PasskeyTrial,
  PRF_INPUT,
  wrapOpener,
} from '../../identity/person/opener.ts';
import { decoded } from '../../mailbox/forms.ts';
import { type TrialsRow, trialsSchema } from './forms.ts';
import { NO_SECRET_LIFE_MS, PASSKEY_TRIALS_MAX } from './limits.ts';
import { passkeyOf } from './proofs.ts';

/**
 * Shows one prompt, in which a passkey from `allow` signs the public key of a new key pair and yields the secret that
 * wraps the pair.
 */
export async function askForOpener(
  { platform }: FeatureContext,
  rpId: string,
  allow: readonly Bytes[],
): Promise<{ readonly trial: PasskeyTrial; readonly secret?: Bytes } | PasskeyFailure> {
  const pair = await platform.crypto.createInviteKey();
  const challenge = openerChallenge(pair.pub);
  const signed = await platform.passkeys.authenticate({ rpId, challenge, allow, prf: PRF_INPUT });
  if (typeof signed === 'string') return signed;
  const { credential, secret, authData, clientData, sig } = signed;
  if (secret === undefined) return { trial: { credential } };
  const assertion = { authData, clientData, sig };
  const opener = { ...wrapOpener(pair, { credential, secret }), assertion };
  return { trial: { credential, opener }, secret };
}

/**
 * Shows the second prompt for a new passkey. If this prompt fails, the passkey still signs in, but the view says that
 * the passkey decrypts nothing.
 */
export async function tryNewPasskey(
  engine: FeatureContext,
  { id, rpId }: { readonly id: Bytes; readonly rpId: string },
): Promise<PasskeyTrial | undefined> {
  const asked = await askForOpener(engine, rpId, [id]);
  return typeof asked === 'string' ? undefined : asked.trial;
}

const ofEngine = new WeakMap<FeatureContext, Trials>();

/** Returns undefined on a device that saves nothing, such as a device without an account. */
export function trialsOf(engine: FeatureContext): Trials | undefined {
  return ofEngine.get(engine);
}

export class Trials {
  readonly #engine: FeatureContext;
  readonly #key: string;
  #all: TrialsRow['trials'] = [];

  constructor(engine: FeatureContext, user: Bytes) {
    this.#engine = engine;
    this.#key = rowKeys.passkeyTrials(user);
    ofEngine.set(engine, this);
  }

  async load(): Promise<void> {
    const row = decoded(await this.#engine.platform.store.get(this.#key), trialsSchema);
    this.#all = row?.trials ?? this.#all;
  }

  track(trial: PasskeyTrial): void {
    const noted = { ...trial, timeMs: Math.floor(this.#engine.session.nowMs()) };
    this.#save([...this.#without(trial.credential), noted].slice(-PASSKEY_TRIALS_MAX));
  }

  forget(credential: Bytes): void {
    const rest = this.#without(credential);
    if (rest.length < this.#all.length) this.#save(rest);
  }

  gaveNoSecret(credential: Bytes): boolean {
    const trial = this.#all.find((it) => equalBytes(it.credential, credential));
    const isRecent = this.#engine.session.nowMs() < (trial?.timeMs ?? 0) + NO_SECRET_LIFE_MS;
    return trial !== undefined && trial.opener === undefined && isRecent;
  }

  /** Returns the stored key pairs whose passkeys have been added to the chain. */
  dueOpeners(chain: UserChain): readonly Opener[] {
    return this.#all.flatMap(({ opener }) => (opener && passkeyOf(opener, chain) ? [opener] : []));
  }

  #without(credential: Bytes): TrialsRow['trials'] {
    return this.#all.filter((it) => !equalBytes(it.credential, credential));
  }

  #save(trials: TrialsRow['trials']): void {
    this.#all = trials;
    const row = trials.length > 0 ? encodeCbor({ v: 1, trials }) : undefined;
    this.#engine.writer.putUnawaited(this.#key, row);
    this.#engine.changed();
  }
}
