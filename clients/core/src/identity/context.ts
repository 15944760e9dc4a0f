// What the identity layer needs from the engine.

import type { Bytes } from '@rockpool/protocol';
import type { Platform } from '../base/ports.ts';
import type { RowWriter } from '../base/store/row-writer.ts';
import type { Session } from '../net/session/session.ts';
import type { Account } from './account.ts';
import type { Chains } from './chains/chains.ts';

export interface AccountContext {
  readonly platform: Platform;
  readonly writer: RowWriter;
  readonly session: Session;
  readonly chains: Chains;
  /** Returns undefined while this device is signed out. */
  account(): Account | undefined;
  /** Signs as this device. */
  sign(message: Bytes): Promise<Bytes>;
}
