// Implements the actions that create an account, sign in, accept an invite and add a device.

import {
  DISPLAY_NAME_BYTES_MAX,
  ERRORS,
  equalBytes,
  type InviteLink,
  type Refusal,
  toCleanLine,
  toHex,
} from '@rockpool/protocol';
import { logOf } from '../../base/log.ts';
import type { ActionResult } from '../../base/result.ts';
import { failureText, reworded, succeeded } from '../../base/result.ts';
import { nameFailure } from '../../base/text/name-failure.ts';
import { textIn } from '../../base/text/wording.ts';
import type { FeatureContext } from '../../engine/context.ts';
import type { DevicePluginOf } from '../../engine/feature.ts';
import { type ArrivalSecret, readArrival } from '../../identity/arrival.ts';
import {
  failure,
  type Outcome,
  type PairingAttempt,
} from '../../identity/pairing/pairing-attempt.ts';
import { signOut } from '../../identity/sign-out.ts';
import type { NodeConnection } from '../../net/session/node-connection.ts';
import { openNodeConnection } from '../../net/session/open-node-connection.ts';
import type { Id } from '../../view/entries.ts';
import { invitedNamesOf } from '../pools/invited-names.ts';
import { addDevice } from './add-device.ts';
import type { signIn } from './api.ts';
import { failed } from './api.ts';
import { type AccountChoices, type Admission, createAccount } from './create-account.ts';
import { browserKeepsDeletingData } from './forgetting.ts';
import { joinAccount } from './join-account.ts';
import { inviteRefused, joinPool, proveInvite, withInviter } from './join-pool.ts';
import { signInWithPasskey } from './passkey-sign-in.ts';
import { say } from './texts.ts';
import { pendingAccountResume, resumeAccount } from './unfinished-account.ts';

export function start(engine: FeatureContext): DevicePluginOf<typeof signIn> {
  const { pairing, arrival } = engine;
  return {
    onStarted() {
      const log = logOf(engine.platform, 'sign-in');
      log.spawn(checkInvite(engine), 'An invite was not checked.');
      log.spawn(resumeAccount(engine), 'A new account was not finished.');
    },
    actions: {
      createAccount: (name = '', isRestorable = false) => {
        const choices = { name: toCleanLine(name), isRestorable };
        return registerAccount(engine, choices, (connection, admission) =>
          createAccount(engine, connection, admission, choices),
        );
      },
      signIn: (lifeMs, removedIds = []) =>
        signInBy(engine, () => signInWithPasskey(engine, lifeMs, removedIds)),
      acceptInvite: (fragment) => acceptInvite(engine, fragment),
      dismissArrival: () => arrival.forget(),
      linkThisDevice: () =>
        pairing.run(async (attempt) => {
          await engine.auth.prepareSignIn();
          return joinAccount(engine, attempt);
        }),
      addDevice: (code) =>
        pairing.run((attempt) => addNewDevice(engine, attempt, code)).then(withDeviceLimitTexts),
      answerDigits: (same) => pairing.answerDigits(same),
      cancelLinking: () => void pairing.cancel(),
      signOut: () => signOut(engine),
    },
  };
}

/** Gives a CHAIN_QUOTA failure the texts of DEVICE_LIMIT. Its code stays, because programs may test for it. */
function withDeviceLimitTexts(added: ActionResult): ActionResult {
  if (added.ok || added.error.code !== 'CHAIN_QUOTA') return added;
  const { error } = failed('DEVICE_LIMIT');
  return reworded(added, { message: textIn(error, 'message'), remedy: textIn(error, 'remedy') });
}

/** Checks the invite early, so that the person learns that it is no longer valid before creating a passkey. */
async function checkInvite(engine: FeatureContext): Promise<void> {
  const arrival = engine.arrival.secret;
  if (arrival.kind !== 'invite') return;
  const { pool } = arrival.invite;
  const wasMember = engine.isMemberOf(pool);
  if (wasMember) engine.arrival.setMember(toHex(pool[1]));
  const connection = await engine.session.connection(engine.account() ? 'auth' : 'hello');
  if (wasMember) {
    // The person may have been removed, and invited again, while this device was away.
    if (connection !== undefined) await engine.chains.refreshPool(pool);
    if (engine.isMemberOf(pool)) return engine.notify('info', say('alreadyMember'));
    engine.arrival.restore(arrival);
  }
  if (connection === undefined) return;
  const preview = await proveInvite(engine, connection, arrival.invite);
  if (preview === 'offline' || preview.ok || ERRORS[preview.code].retry !== 'never') return;
  const failure = inviteFailed(engine, arrival.invite, preview);
  engine.arrival.refuse(arrival.invite, failureText(failure));
}

/**
 * Explains why an invite was refused. CHAIN_UNKNOWN is reported as an invite that has ended, because nodes do not tell
 * a non-member whether the pool exists.
 */
function inviteFailed(
  engine: FeatureContext,
  invite: InviteLink,
  refusal: Refusal | 'offline',
): ReturnType<typeof failed> {
  if (isOfOtherCluster(engine, invite)) return failed('INVITE_ELSEWHERE');
  const isEnded = refusal !== 'offline' && refusal.code === 'CHAIN_UNKNOWN';
  return withInviter(isEnded ? failed('INVITE_ENDED') : inviteRefused(refusal), invite);
}

function isOfOtherCluster({ session }: FeatureContext, { realm }: InviteLink): boolean {
  return session.hello !== undefined && !equalBytes(session.hello.realm, realm);
}

/** Returns a failure if the page was opened with an invite that cannot be used, and undefined otherwise. */
export async function unusableInviteFailure(
  engine: FeatureContext,
  given?: NodeConnection,
): Promise<ReturnType<typeof failed> | undefined> {
  const arrival = engine.arrival.secret;
  if (arrival.kind !== 'invite') return undefined;
  const connection = given ?? (await engine.session.connection('hello'));
  const preview = connection ? await proveInvite(engine, connection, arrival.invite) : 'offline';
  if (preview === 'offline' || !preview.ok) return inviteFailed(engine, arrival.invite, preview);
  return undefined;
}

type Create = (connection: NodeConnection, admission: Admission) => Promise<ActionResult>;

/**
 * Calls `create` if the link that opened the page, or the server, allows a new account. If the link is an invite, its
 * pool is then joined.
 */
export function registerAccount(
  engine: FeatureContext,
  { name }: AccountChoices,
  create: Create,
): Promise<ActionResult> {
  return engine.auth.whileSigningIn(() => registerHere(engine, name, create));
}

async function registerHere(
  engine: FeatureContext,
  name: string,
  create: Create,
): Promise<ActionResult> {
  const badName = name !== '' && nameFailure(name, DISPLAY_NAME_BYTES_MAX);
  if (badName) return badName;
  const arrival = engine.arrival.secret;
  if (await pairedMeanwhile(engine)) return succeeded();
  const isAdmitted = arrival.kind === 'firstAdmin' || arrival.kind === 'invite';
  if (!isAdmitted && engine.session.view().register !== 'everybody')
    return failed('AUTH_ADMISSION');
  if ((await engine.session.connection('hello')) === undefined) return failed('OFFLINE');
  const connection = await openNodeConnection(engine.platform);
  if (connection === undefined) return failed('OFFLINE');
  try {
    return await registerWithConnection(engine, connection, arrival, create);
  } finally {
    connection.close();
  }
}

const FIRST_ADMIN_REFUSED = reworded(failed('AUTH_ADMISSION'), {
  message: say('firstAdminRefused.message'),
  remedy: say('firstAdminRefused.remedy'),
});

async function registerWithConnection(
  engine: FeatureContext,
  connection: NodeConnection,
  arrival: ArrivalSecret,
  create: Create,
): Promise<ActionResult> {
  if (arrival.kind === 'firstAdmin') {
    const created = await create(connection, { by: 'token', token: arrival.token });
    if (created.ok) engine.arrival.forget();
    return !created.ok && created.error.code === 'AUTH_ADMISSION' ? FIRST_ADMIN_REFUSED : created;
  }
  if (arrival.kind !== 'invite') return create(connection, { by: 'nobody' });
  // The invite is checked before the person is asked for a passkey.
  const refusal = await unusableInviteFailure(engine, connection);
  if (refusal !== undefined) return refusal;
  const created = await create(connection, { by: 'invite', invite: arrival.invite });
  return created.ok ? withoutValue(await acceptInvite(engine)) : created;
}

/** Cancels any pairing, because a device has only one account. Returns true if the device has got an account in the meantime. */
async function pairedMeanwhile(engine: FeatureContext): Promise<boolean> {
  const before = engine.account();
  await engine.pairing.cancel();
  await pendingAccountResume(engine);
  return engine.account() !== before;
}

export function signInBy(
  engine: FeatureContext,
  run: () => Promise<ActionResult>,
): Promise<ActionResult> {
  return engine.auth.whileSigningIn(() => signInHere(engine, run));
}

async function signInHere(
  engine: FeatureContext,
  run: () => Promise<ActionResult>,
): Promise<ActionResult> {
  if (await pairedMeanwhile(engine)) return succeeded();
  const done = await run();
  if (done.ok && browserKeepsDeletingData(engine)) engine.notify('info', say('browserForgets'));
  if (done.ok && engine.arrival.secret.kind === 'firstAdmin') engine.arrival.forget();
  if (!done.ok || engine.arrival.secret.kind !== 'invite') return done;
  return withoutValue(await acceptInvite(engine));
}

async function addNewDevice(
  engine: FeatureContext,
  attempt: PairingAttempt,
  typed: string | undefined,
): Promise<Outcome<unknown>> {
  const arrival = engine.arrival.secret;
  if (engine.account() === undefined) return failure('AUTH_REQUIRED');
  if (typed !== undefined) return addDevice(engine, attempt, typed);
  if (arrival.kind !== 'newDevice') return failure('LINK_UNKNOWN');
  // The pairing code is valid for one attempt, successful or not.
  engine.arrival.forget();
  return addDevice(engine, attempt, arrival.link.code, arrival.link);
}

function withoutValue(result: ActionResult<unknown>): ActionResult {
  return result.ok ? succeeded() : result;
}

/** Without `fragment`, the invite comes from the link with which the page was opened. */
async function acceptInvite(
  engine: FeatureContext,
  fragment?: string,
): Promise<ActionResult<{ readonly poolId: Id }>> {
  const arrival = fragment === undefined ? engine.arrival.secret : readArrival(fragment);
  if (arrival.kind !== 'invite' || engine.account() === undefined) return failed('AUTH_ADMISSION');
  if (isOfOtherCluster(engine, arrival.invite)) return failed('INVITE_ELSEWHERE');
  const { pool } = arrival.invite;
  if (engine.isMemberOf(pool)) await engine.chains.refreshPool(pool);
  if (!engine.isMemberOf(pool)) invitedNamesOf(engine).keep(arrival.invite);
  const done = engine.isMemberOf(pool)
    ? succeeded({ poolId: toHex(pool[1]) })
    : await joinPool(engine, arrival.invite);
  if (done.ok) engine.arrival.forget();
  // After OFFLINE the names from the invite link stay stored, because the join may have succeeded without a response.
  else if (done.error.code !== 'OFFLINE') invitedNamesOf(engine).forget(toHex(pool[1]));
  return done;
}
