// The download status below an album or a voice message.

import type { FileEntry, Id } from '@rockpool/client-core';
import { useServices } from '../../../platform/services.ts';
import { forEachPart } from '../../../shell/message/albums.ts';
import { picturesInWords } from '../../../shell/message/quote.tsx';
import { Button } from '../../../ui/button.tsx';
import { Failure } from '../../../ui/failure.tsx';
import { ProgressBar } from '../../../ui/progress-bar.tsx';
import { useAction } from '../../../ui/use-action.ts';
import { bytesInWords } from '../../../ui/words.ts';
import { FileCard, STEP_ICONS } from '../file-card.tsx';
import { nextStep } from '../next-step.ts';
import { t } from '../texts.ts';
import { hintWords, transferWords } from '../transfer-words.ts';
import './albums.css';

/**
 * Shows one line for all the files, with the amount downloaded and one button. The line disappears once all files are
 * complete.
 */
export function DownloadStatus(props: {
  readonly files: readonly FileEntry[];
  readonly poolId: Id;
  readonly tabIndex?: number;
}) {
  const { files, poolId } = props;
  const { rockpool } = useServices();
  const { busy, error, run } = useAction();
  const lacking = files.filter(({ transfer }) => transfer.state !== 'complete');
  // The status describes one file. A file that needs the person's action is preferred to one that downloads by itself.
  const next =
    lacking.find(({ transfer }) => transfer.state === 'failed' || transfer.isOriginalLost) ??
    lacking.find(({ transfer }) => transfer.state === 'receiving') ??
    lacking.find(({ transfer }) => !transfer.onRequest) ??
    lacking[0];
  if (next === undefined) {
    const note = files.map((file) => hintWords(file)).find(Boolean);
    return note && <p className="soft small">{note}</p>;
  }
  // A failed file is shown as a card, because the card has the buttons that fix the failure.
  if (next.transfer.state === 'failed' || next.transfer.isOriginalLost)
    return <FileCard entry={next} poolId={poolId} />;
  const sum = (bytesOf: (file: FileEntry) => number) =>
    files.reduce((bytes, file) => bytes + bytesOf(file), 0);
  const size = sum((file) => file.size);
  const held = sum((it) => (it.transfer.state === 'complete' ? it.size : it.transfer.bytesHeld));
  const step = nextStep(next);
  const Icon = STEP_ICONS[step];
  const name = files.length === 1 ? next.name : picturesInWords(files);
  const isMoving = next.transfer.state === 'receiving' || next.transfer.queued;
  const whole = {
    ...next,
    size: step === 'download' ? size - held : size,
    transfer: { ...next.transfer, bytesHeld: held },
  };
  const act = step === 'pause' ? 'pauseFile' : 'fetchFile';
  const download = () => forEachPart(lacking, (id) => rockpool[act](poolId, id));
  // The text is kept short so that it does not cover the pictures. The message's details have the full explanation.
  const shortWords = next.transfer.onRequest ? transferWords(whole) : t('notHereYet');
  const line = (
    <div className="arrival">
      <div className="arrival-words soft small">
        {isMoving
          ? t('partOf', { part: bytesInWords(held), size: bytesInWords(size) })
          : shortWords}
        {isMoving && <ProgressBar label={t('receiving', { name })} value={held} max={size} />}
      </div>
      {(isMoving || step !== 'pause') && (
        <Button
          icon={<Icon aria-hidden="true" />}
          busy={busy}
          tabIndex={props.tabIndex}
          aria-label={t(`named.${step}`, { name })}
          title={t(`step.${step}`)}
          onClick={() => run(download)}
        />
      )}
      {error !== undefined && <Failure error={error} />}
    </div>
  );
  return (
    <>
      {line}
      {next.transfer.lacksSpace && <p className="soft small">{hintWords(next)}</p>}
    </>
  );
}
