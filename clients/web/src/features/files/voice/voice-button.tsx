// The composer's button that records a voice message, and the controls during the recording.

import type { ActionError } from '@rockpool/client-core';
import { Mic, SendHorizontal, Trash2, X } from 'lucide-react';
import { useEffect, useRef, useState } from 'react';
import { flushSync } from 'react-dom';
import english from '../../../../messages/en/voice.json' with { type: 'json' };
import { texts } from '../../../platform/language/texts.ts';
import { usePlace } from '../../../platform/place/use-place.ts';
import type { Recording } from '../../../shell/composer/draft.ts';
import type { ComposerProps } from '../../../shell/feature.ts';
import { IconButton } from '../../../ui/button.tsx';
import { Failure } from '../../../ui/failure.tsx';
import { isTouchScreen } from '../../../ui/touch.ts';
import { useLeaveGuard } from '../../../ui/use-leave-guard.ts';
import { ONE_PANE, useMediaQuery, usePageVisible } from '../../../ui/use-screen.ts';
import { useWakeLock } from '../../../ui/use-wake-lock.ts';
import { countdownInWords } from '../../../ui/words.ts';
import { NOTHING_RECORDED, RECORDING_MS_MAX, startRecording } from './recording.ts';
import { discardRecording, sendRecording } from './send-recording.ts';
import './voice-button.css';

const t = texts('voice', english);

const TICK_MS = 250;
/** The person is warned this long before the recording reaches its maximum length. */
const LIMIT_NOTICE_MS = 60_000;

/**
 * During a recording, the controls cover the button's parent element. The recording belongs to the draft: it stops when
 * the person switches to another draft, and is kept until it is sent or discarded.
 */
export function VoiceButton({ pool, draft, outbox, disabled }: ComposerProps) {
  const frame = useRef<HTMLDivElement>(null);
  const isStarting = useRef(false);
  const { recording, whisperTo } = draft;
  const [error, setError] = useState<ActionError>();
  useEffect(() => recording?.stop, [recording]);
  const shown = useRef(draft);
  useEffect(() => {
    shown.current = draft;
  });

  const start = async () => {
    if (isStarting.current) return;
    isStarting.current = true;
    setError(undefined);
    const started = await startRecording((named) =>
      outbox.keepRecording({ poolId: pool.id, whisperTo }, named),
    );
    isStarting.current = false;
    if (!('stop' in started)) setError(started);
    // The person may have left the conversation while the browser asked for permission.
    else if (frame.current === null || shown.current.whisperTo !== whisperTo)
      discardRecording(started);
    else draft.setRecording(started);
  };
  const close = (end: () => void) => {
    flushSync(() => {
      end();
      setError(undefined);
    });
    frame.current?.querySelector('button')?.focus();
  };
  const discard = () =>
    close(() => {
      if (recording) discardRecording(recording);
      draft.setRecording(undefined);
    });
  const send = () =>
    sendRecording({ pool, draft, outbox }, { close, onEmpty: () => setError(NOTHING_RECORDED) });

  return (
    <div className="voice" ref={frame}>
      <IconButton label={t('record')} icon={<Mic />} disabled={disabled} onClick={start} />
      {recording && <Controls recording={recording} onCancel={discard} onSend={send} />}
      {error !== undefined && (
        <div className="voice-failure">
          <Failure error={error} />
          <IconButton label={t('closeFailure')} icon={<X />} onClick={discard} />
        </div>
      )}
    </div>
  );
}

function Controls(props: {
  readonly recording: Recording;
  readonly onCancel: () => void;
  readonly onSend: () => void;
}) {
  const { pane } = usePlace();
  const { elapsedMs, hasEnded } = useElapsed(props.recording);
  useLeaveGuard(true);
  // In a narrow window, other panes can cover the conversation. Recording then stops, because the microphone must not
  // be on unnoticed.
  const isCovered = useMediaQuery(ONE_PANE) && pane !== undefined;
  // Recording also stops when a phone hides the page, because the phone either mutes the microphone or keeps it on
  // unnoticed.
  const isAway = !usePageVisible() && isTouchScreen();
  useEffect(() => {
    if (isCovered || isAway) props.recording.stop();
  }, [isCovered, isAway, props.recording]);
  useWakeLock(!hasEnded);
  const isNearLimit = elapsedMs > RECORDING_MS_MAX - LIMIT_NOTICE_MS;
  const running = isNearLimit
    ? t('endsAt', { time: countdownInWords(RECORDING_MS_MAX) })
    : t('recording');
  return (
    <fieldset
      className="voice-controls"
      aria-label={t('voiceMessage')}
      onKeyDown={(event) => {
        if (event.key !== 'Escape') return;
        event.preventDefault();
        props.onCancel();
      }}
    >
      <IconButton label={t('discard')} icon={<Trash2 />} onClick={props.onCancel} />
      {!hasEnded && <span className="voice-mark" />}
      <span role="timer">{countdownInWords(elapsedMs - (elapsedMs % 1000))}</span>
      <span role="status" className="soft small">
        {hasEnded ? t('ended') : running}
      </span>
      <IconButton label={t('send')} icon={<SendHorizontal />} autoFocus onClick={props.onSend} />
    </fieldset>
  );
}

function useElapsed(recording: Recording) {
  const [state, setState] = useState({ elapsedMs: 0, hasEnded: false });
  useEffect(() => {
    const update = (hasEnded: boolean) => setState({ elapsedMs: recording.elapsedMs(), hasEnded });
    const timer = setInterval(() => update(false), TICK_MS);
    void recording.file.then(() => {
      clearInterval(timer);
      update(true);
    });
    return () => clearInterval(timer);
  }, [recording]);
  return state;
}
