// Signs app passes for web pages and programs.

import type { Bytes } from '@rockpool/protocol';
import {
  appAnswerAddress,
  appPassSignInput,
  decodeAppRequest,
  encodeProgramPass,
  hashMemberName,
  isAppOrigin,
  NAME_SALT_BYTES,
  PROGRAM_ORIGIN,
} from '@rockpool/protocol/app';
import { APP_PASS_LIFE_MAX_MS } from '@rockpool/protocol/limits';
import { succeeded } from '../../base/result.ts';
import { reuseIfEqual } from '../../base/reuse-if-equal.ts';
import type { FeatureContext, SignIn } from '../../engine/context.ts';
import type { DevicePluginOf } from '../../engine/feature.ts';
import { isTemporaryDevice } from '../../identity/temporary-device.ts';
import type { BasePool } from '../../pool/open-pool.ts';
import { type AppPassView, type apps, failed } from './api.ts';
import { StoredPasses } from './kept-passes.ts';

const DAY_MS = 24 * 3600 * 1000;

export function start(engine: FeatureContext, signIn: SignIn): DevicePluginOf<typeof apps> {
  const kept = new StoredPasses(engine, signIn);
  let shown: readonly AppPassView[] = [];

  /** [APP-30] Signs a pass for the app's public `key`, and stores the pass before returning it. */
  async function sign(openPool: BasePool, origin: string, key: Bytes, lifeMs: number) {
    // The expiry uses the servers' time, which a newly opened page knows only once it has connected.
    if ((await engine.session.connection('auth')) === undefined) return failed('OFFLINE');
    const { realm, user, device, expiry: signedInUntilMs } = openPool.self;
    const person = openPool.people.person(openPool.userId);
    // A new device may not have the person's name record in this pool yet, so it falls back to the account's name.
    const { name } = (person.isNameUnknown && engine.view().me) || person;
    const member = { name, salt: engine.platform.random.bytes(NAME_SALT_BYTES) };
    const untilMs = Math.floor(engine.session.nowMs() + lifeMs);
    const unsigned = {
      ...({
        v: 1,
        realm,
        pool: openPool.ref,
        head: openPool.head,
        user,
        device,
        origin,
        key,
      } as const),
      nameHash: hashMemberName(member),
      expiry: isTemporaryDevice(engine) ? Math.min(untilMs, signedInUntilMs) : untilMs,
    };
    const pass = { ...unsigned, sig: await engine.sign(appPassSignInput(unsigned)) };
    return succeeded({ grant: { pass, member }, view: await kept.keep(pass) });
  }

  return {
    load: () => kept.load(),
    onOnline: () => kept.catchUp(),
    me() {
      shown = reuseIfEqual(shown, kept.list());
      return shown.length > 0 ? { appPasses: shown } : {};
    },
    actions: { endAppPass: (id) => kept.end(id) },
    pool: (openPool) => ({
      actions: {
        async approveApp(fragment) {
          const request = decodeAppRequest(fragment);
          if (!request.ok) return failed('ACTION_INPUT');
          const { origin, key } = request.value;
          const signed = await sign(openPool, origin, key, APP_PASS_LIFE_MAX_MS);
          if (!signed.ok) return signed;
          return succeeded({ address: appAnswerAddress(request.value, signed.value.grant) });
        },
        async makeProgramPass({ server, origin, days }) {
          const lifeMs = days === undefined ? APP_PASS_LIFE_MAX_MS : days * DAY_MS;
          const fits = lifeMs > 0 && lifeMs <= APP_PASS_LIFE_MAX_MS;
          if (!fits || (origin !== undefined && !isAppOrigin(origin)))
            return failed('ACTION_INPUT');
          const { priv: secret, pub } = await engine.platform.crypto.createInviteKey();
          const signed = await sign(openPool, origin ?? PROGRAM_ORIGIN, pub, lifeMs);
          if (!signed.ok) return signed;
          const { grant, view } = signed.value;
          return succeeded({ ...view, line: encodeProgramPass({ server, grant, secret }) });
        },
      },
    }),
  };
}
