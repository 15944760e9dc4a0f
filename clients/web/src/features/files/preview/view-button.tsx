// The button on a file's card that opens the viewer or player.

import type { FileEntry } from '@rockpool/client-core';
import { Eye, Play } from 'lucide-react';
import english from '../../../../messages/en/preview.json' with { type: 'json' };
import { texts } from '../../../platform/language/texts.ts';
import { openDialog } from '../../../platform/place/use-place.ts';
import { previewKind } from '../../../shell/pictures/preview-kind.ts';
import { Button } from '../../../ui/button.tsx';
import { isPlayable } from '../voice/track.ts';
import { canStream } from './media-url.ts';

const t = texts('preview', english);

export function playsInCard(entry: FileEntry): boolean {
  return entry.transfer.state === 'complete' && isPlayable(entry);
}

/**
 * The button appears only for files that the card does not show by itself. Audio and video can be played before they
 * are complete.
 */
export function ViewButton({ entry }: { readonly entry: FileEntry }) {
  const { id, name, transfer } = entry;
  const kind = previewKind(entry);
  const isMedia = kind === 'video' || kind === 'audio';
  const plays = isMedia && transfer.peopleOnline !== undefined && canStream();
  if (!kind || playsInCard(entry) || !(transfer.state === 'complete' || plays)) return null;
  return (
    <Button
      variant="quiet"
      icon={isMedia ? <Play aria-hidden="true" /> : <Eye aria-hidden="true" />}
      aria-label={t(isMedia ? 'playNamed' : 'viewNamed', { name })}
      onClick={() => openDialog(`view/${id}`)}
    >
      {t(isMedia ? 'play' : 'view')}
    </Button>
  );
}
