// Sends or discards the voice recording in a draft.

import { withAudience } from '../../../shell/composer/choose-audience.ts';
import type { Recording } from '../../../shell/composer/draft.ts';
import type { ComposerProps } from '../../../shell/feature.ts';

export function discardRecording({ stop, kept }: Recording): void {
  stop();
  kept?.forget();
}

/** `close` must run its argument, which removes the recording from the draft. */
export function sendRecording(
  { pool, draft, outbox }: Omit<ComposerProps, 'disabled'>,
  { close, onEmpty }: { close(end: () => void): void; onEmpty(): void },
): void {
  const { recording } = draft;
  if (recording === undefined) return;
  // The recording stops first, because the microphone must not be on while a confirmation dialog is open.
  recording.stop();
  withAudience({ pool, draft, way: 'field' }, async (to) => {
    close(() => {
      draft.setRecording(undefined);
      draft.reply(undefined);
    });
    const file = await recording.file;
    if (file.size > 0) return outbox.sendFiles(to, [file]);
    discardRecording(recording);
    onEmpty();
  });
}
