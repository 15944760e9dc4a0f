// Describes who receives a message, and converts that description to the engine's send options.

import type { Id, SendOptions } from '@rockpool/client-core';

export interface Audience {
  readonly poolId: Id;
  /**
   * The only member who receives the message, or undefined for everybody. The field is required so that it cannot be
   * omitted by mistake.
   */
  readonly whisperTo: Id | undefined;
  readonly replyTo?: Id | undefined;
}

/** Converts an audience to the engine's send options, which must have no undefined fields. */
export function optionsOf({ whisperTo, replyTo }: Audience): SendOptions {
  return {
    ...(whisperTo !== undefined && { whisperTo }),
    ...(replyTo !== undefined && { replyTo }),
  };
}
