import type { ActionError, ActionResult } from '@rockpool/client-core';
import { Failure } from '../../../ui/failure.tsx';
import { contentOnUse } from '../../../ui/on-use.tsx';

export interface SignInFailureProps {
  readonly error: ActionError;
  /** Signs in once more, after removing these devices. */
  readonly signIn: (removedIds: readonly string[]) => Promise<ActionResult>;
  readonly onClose: () => void;
}

const MakeRoom = contentOnUse(async () => (await import('./make-room.tsx')).MakeRoom);

/** Why a sign-in has failed. At the limit of devices, the person chooses some to remove. */
export function SignInFailure(props: SignInFailureProps) {
  return props.error.devices ? <MakeRoom {...props} /> : <Failure error={props.error} />;
}
