import type { Id, SendOptions } from '@rockpool/client-core';

export interface Audience {
  readonly poolId: Id;
  /** The only member who gets it. Undefined stands for everybody, and cannot be left out by mistake. */
  readonly whisperTo: Id | undefined;
  readonly replyTo?: Id | undefined;
}

/** The engine's form of an audience, which has no undefined fields. */
export function optionsOf({ whisperTo, replyTo }: Audience): SendOptions {
  return {
    ...(whisperTo !== undefined && { whisperTo }),
    ...(replyTo !== undefined && { replyTo }),
  };
}
