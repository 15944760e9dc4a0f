// The body of a message that has files.

import type { MessageBodyProps } from '../../shell/feature.ts';
import { filesOf } from '../../shell/message/albums.ts';
import { useMessageContext } from '../../shell/message/message-context.ts';
import { isPicture, isVoice } from '../../shell/pictures/preview-kind.ts';
import { Album } from './albums/album.tsx';
import { FileCard } from './file-card.tsx';
import { VoiceMessage } from './voice/voice-message.tsx';

/** Shows pictures with their caption, a voice message, or a file's card. */
export function FileBody({ entry, mark, text, tabIndex }: MessageBodyProps) {
  const { poolId } = useMessageContext();
  const files = filesOf(entry);
  const [file] = files;
  if (file === undefined) return null;
  return (
    <>
      {isVoice(file) ? (
        <VoiceMessage entry={file} poolId={poolId} />
      ) : isPicture(file) ? (
        <Album files={files} leadId={entry.id} tabIndex={tabIndex} />
      ) : (
        <FileCard entry={file} poolId={poolId} />
      )}
      {text ?? mark}
    </>
  );
}
