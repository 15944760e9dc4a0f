import type { ActionError } from '@rockpool/client-core';
import { Mic, SendHorizontal, Trash2, X } from 'lucide-react';
import { useEffect, useRef, useState } from 'react';
import { flushSync } from 'react-dom';
import english from '../../../../messages/en/voice.json' with { type: 'json' };
import { texts } from '../../../platform/language/texts.ts';
import { usePlace } from '../../../platform/place/use-place.ts';
import { useView } from '../../../platform/services.ts';
import { useKeptFiles } from '../../../shell/composer/outbox.ts';
import type { ComposerProps } from '../../../shell/feature.ts';
import { IconButton } from '../../../ui/button.tsx';
import { Failure } from '../../../ui/failure.tsx';
import { isTouchScreen } from '../../../ui/touch.ts';
import { useLeaveGuard } from '../../../ui/use-leave-guard.ts';
import { ONE_PANE, useMediaQuery, usePageVisible } from '../../../ui/use-screen.ts';
import { useWakeLock } from '../../../ui/use-wake-lock.ts';
import { countdownInWords } from '../../../ui/words.ts';
import { NOTHING_RECORDED, RECORDING_MS_MAX, type Recording, startRecording } from './recording.ts';
import './voice-button.css';

const t = texts('voice', english);

const TICK_MS = 250;
/** The limit is shown for this long before it is reached. */
const LIMIT_NOTICE_MS = 60_000;

/**
 * The unsent recordings by audience. A recording stops when the person goes elsewhere, and is kept until it is sent or discarded.
 */
const unsent = new Map<string, Recording>();
/** What erases the stored copy of such a recording. */
const erasers = new WeakMap<Recording, (() => void) | undefined>();

/**
 * Records a voice message. Meanwhile its controls cover the element that contains this one. `onRecorded` is called when
 * the person presses Send.
 */
export function VoiceButton(props: {
  /** Stands for those who would get a recording: a pool, or one of its members. */
  readonly audience: string;
  readonly onRecorded: (file: File) => void;
  /** Stores a recording that has ended unsent. Returns a function that erases it. */
  readonly keep?: (file: File) => (() => void) | undefined;
  readonly disabled?: boolean;
}) {
  const frame = useRef<HTMLDivElement>(null);
  const isStarting = useRef(false);
  const { audience } = props;
  const [recording, setRecording] = useState(unsent.get(audience));
  const [error, setError] = useState<ActionError>();
  useEffect(() => recording?.stop, [recording]);

  const start = async () => {
    if (isStarting.current) return;
    isStarting.current = true;
    setError(undefined);
    const started = await startRecording();
    isStarting.current = false;
    if (!('stop' in started)) setError(started);
    // The person may have left while the browser asked for the permission.
    else if (frame.current === null) started.stop();
    else {
      unsent.set(audience, started);
      setRecording(started);
      const file = await started.file;
      if (unsent.get(audience) === started && file.size > 0)
        erasers.set(started, props.keep?.(file));
    }
  };
  const close = () => {
    unsent.delete(audience);
    if (recording) erasers.get(recording)?.();
    flushSync(() => {
      setRecording(undefined);
      setError(undefined);
    });
    frame.current?.querySelector('button')?.focus();
  };
  const send = async ({ file }: Recording) => {
    close();
    const recorded = await file;
    if (recorded.size === 0) setError(NOTHING_RECORDED);
    else props.onRecorded(recorded);
  };

  return (
    <div className="voice" ref={frame}>
      <IconButton label={t('record')} icon={<Mic />} disabled={props.disabled} onClick={start} />
      {recording && (
        <Controls recording={recording} onCancel={close} onSend={() => send(recording)} />
      )}
      {error !== undefined && (
        <div className="voice-failure">
          <Failure error={error} />
          <IconButton label={t('closeFailure')} icon={<X />} onClick={close} />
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
  // A narrow window keeps the conversation behind other panes. The microphone must not be on unseen.
  const isCovered = useMediaQuery(ONE_PANE) && pane !== undefined;
  // A phone may end a hidden page at any moment, and only an ended recording is stored.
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

/** A recording ends when its audience changes, so that it cannot reach the wrong people. */
export function VoiceInComposer({ pool, whisperTo, disabled, sendFile }: ComposerProps) {
  const audience = `${useView().me?.deviceId}/${pool.id}/${whisperTo}`;
  const kept = useKeptFiles();
  return (
    <VoiceButton
      key={whisperTo}
      audience={audience}
      disabled={disabled}
      onRecorded={sendFile}
      keep={(file) => kept?.keepDraft(pool.id, file, whisperTo ? { whisperTo } : {})}
    />
  );
}
