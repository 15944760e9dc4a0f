// [PUSH-5] Derives the keys for the next message's pushes while the person is typing, because a page may stop soon
// after the message is sent. Each push has a key of its own.

import type { Bytes } from '@rockpool/protocol';
import { PUSH_PAYLOAD_BYTES } from '@rockpool/protocol/push';
import type { OpenPool } from '../../pool/open-pool.ts';
import { type EncryptOnce, encryptPush, preparePush } from './encrypt-push.ts';
import type { NotifyClient } from './notify-client.ts';
import type { NotifiedPool, PushRecord } from './push-records.ts';
import { targetsIn } from './push-targets.ts';

type Browser = NonNullable<PushRecord['target']>;

const unusedKeys = new WeakMap<Browser, EncryptOnce>();
/** These pools have derived their push keys or are deriving them. The next push removes its pool from the set. */
const prepared = new WeakSet<OpenPool>();

/** Derives one key at a time, so that typing stays smooth. */
export async function prepareKeys(
  { openPool, records }: NotifiedPool,
  client: NotifyClient,
): Promise<void> {
  if (records.size === 0 || prepared.has(openPool)) return;
  prepared.add(openPool);
  void client.serverKeys();
  for (const { record, wishes } of targetsIn(openPool, records).values()) {
    const { target: browser } = record;
    if (!prepared.has(openPool)) return;
    if (browser === undefined || wishes.level === 'none' || unusedKeys.has(browser)) continue;
    const encrypt = await openPool.deps.platform.crypto
      .withSubtle?.((it) => preparePush(it, optionsFor(openPool, browser)))
      // The error is ignored here, because an invalid key fails again when its push is made, and is logged then.
      .catch(() => undefined);
    if (encrypt) unusedKeys.set(browser, encrypt);
  }
}

export function encryptFor(
  openPool: OpenPool,
  browser: Browser,
  payload: Bytes,
): Promise<Bytes> | undefined {
  const encrypt = unusedKeys.get(browser);
  unusedKeys.delete(browser);
  prepared.delete(openPool);
  return openPool.deps.platform.crypto.withSubtle?.(
    (it) => encrypt?.(payload) ?? encryptPush(it, payload, optionsFor(openPool, browser)),
  );
}

function optionsFor({ deps }: OpenPool, browser: Browser) {
  return { ...browser, salt: deps.platform.random.bytes(16), paddedBytes: PUSH_PAYLOAD_BYTES };
}
