import type { ComponentProps } from 'react';
import { Failure } from '../../../ui/failure.tsx';
import { contentOnUse } from '../../../ui/on-use.tsx';

const MakeRoom = contentOnUse(async () => (await import('./make-room.tsx')).MakeRoom);

/** Why a sign-in has failed. At the limit of devices, the person chooses some to remove. */
export function SignInFailure(props: ComponentProps<typeof MakeRoom>) {
  return props.error.devices ? <MakeRoom {...props} /> : <Failure error={props.error} />;
}
