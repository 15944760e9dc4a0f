// A voice message in the conversation, with its waveform and download status.

import type { FileEntry, Id } from '@rockpool/client-core';
import { Play } from 'lucide-react';
import english from '../../../../messages/en/voice.json' with { type: 'json' };
import { texts } from '../../../platform/language/texts.ts';
import { WAVEFORM_BARS } from '../../../shell/pictures/waveform.ts';
import { IconButton } from '../../../ui/button.tsx';
import { useFileFromBackup } from '../../backup/files.ts';
import { DownloadStatus } from '../albums/arrival.tsx';
import { AudioPlayer, WaveformBars } from './audio-player.tsx';
import { durationInWords } from './duration.ts';
import { isPlayable } from './track.ts';

const t = texts('voice', english);

/** This flat waveform is shown for a voice message whose sender supplied none. */
const FLAT_WAVEFORM: readonly number[] = Array(WAVEFORM_BARS).fill(48);

type Props = { readonly entry: FileEntry; readonly poolId: Id };

export function VoiceMessage({ entry, poolId }: Props) {
  useFileFromBackup(poolId, entry);
  const isHere = entry.transfer.state === 'complete' && isPlayable(entry);
  const { waveform = FLAT_WAVEFORM, durationMs } = entry.preview ?? {};
  return (
    <article className="voice-message" aria-label={t('voiceMessage')}>
      {isHere ? (
        <AudioPlayer entry={entry} poolId={poolId} waveform={waveform} />
      ) : (
        <div className="audio-player">
          <IconButton label={t('playVoice')} icon={<Play />} disabled />
          <span className="waveform">
            <WaveformBars waveform={waveform} share={0} />
          </span>
          <span className="audio-player-time soft small">
            {durationMs !== undefined && durationInWords(durationMs)}
          </span>
        </div>
      )}
      <DownloadStatus files={[entry]} poolId={poolId} />
    </article>
  );
}
