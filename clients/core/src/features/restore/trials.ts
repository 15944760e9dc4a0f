// [PER-13] Stores the results of asking passkeys for their PRF secret. Either the passkey has none on this device, or
// the secret protects a new key pair, which is stored here until the passkey is in the account's chain.

import { type Bytes, encodeCbor, equalBytes } from '@rockpool/protocol';
import type { PasskeyFailure } from '../../base/ports.ts';
import { rowKeys } from '../../base/store/row-keys.ts';
import type { FeatureContext } from '../../engine/context.ts';
import type { UserChain } from '../../identity/chains/stored-chain.ts';
import {
  type Opener,
  openerChallenge,
  PRF_INPUT,
  type PrfPromptResult,
  wrapOpener,
} from '../../identity/person/opener.ts';
import { decoded } from '../../mailbox/forms.ts';
import { type TrialsRow, trialsSchema } from './forms.ts';
import { NO_SECRET_LIFE_MS, PASSKEY_TRIALS_MAX } from './limits.ts';
import { passkeyOf } from './proofs.ts';

/**
 * Creates the key pair with which a passkey decrypts keyrings. In a single prompt, a passkey from `allow` signs the
 * public key and yields the PRF secret that encrypts the private key.
 */
export async function askForOpener(
  { platform }: FeatureContext,
  rpId: string,
  allow: readonly Bytes[],
): Promise<{ readonly trial: PrfPromptResult; readonly secret?: Bytes } | PasskeyFailure> {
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
 * Asks a newly created passkey for its PRF secret, in a second prompt. If that fails, the passkey still works for
 * signing in, but is shown as unable to decrypt the backup.
 */
export async function tryNewPasskey(
  engine: FeatureContext,
  { id, rpId }: { readonly id: Bytes; readonly rpId: string },
): Promise<PrfPromptResult | undefined> {
  const asked = await askForOpener(engine, rpId, [id]);
  return typeof asked === 'string' ? undefined : asked.trial;
}

const ofEngine = new WeakMap<FeatureContext, PrfResults>();

/** Returns undefined on a device that saves nothing, such as a device without an account. */
export function prfResultsOf(engine: FeatureContext): PrfResults | undefined {
  return ofEngine.get(engine);
}

export class PrfResults {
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

  track(trial: PrfPromptResult): void {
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
