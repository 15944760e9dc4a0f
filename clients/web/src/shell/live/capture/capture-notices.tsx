// The notices that tell the person why their microphone, camera or screen sharing is not working.

import { X } from 'lucide-react';
import type { ReactNode } from 'react';
import { isolated } from '../../../platform/language/isolated.ts';
import { fromEngine } from '../../../platform/language/language.ts';
import { Button, IconButton } from '../../../ui/button.tsx';
import { useObservable } from '../../../ui/observable.ts';
import { type Capture, SOURCES, type Source } from './capture.ts';
import { t } from './texts.ts';
import './capture.css';

/** Set `canDismiss` only where other buttons can turn the failed device on again. */
export function CaptureNotices(props: {
  readonly capture: Capture;
  readonly canDismiss?: boolean;
}) {
  const { capture, canDismiss } = props;
  const { failures, paused, takenOverBy, awaitsMicrophone } = useObservable(capture.state);
  const retry = (source: Source) => (
    <Button onClick={() => capture.turnOn(source)}>{t('tryAgain')}</Button>
  );
  const dismiss = (source: Source) => (
    <IconButton label={t('dismiss')} icon={<X />} onClick={() => capture.dismiss(source)} />
  );
  return (
    <>
      {SOURCES.map((source) => {
        const error = failures[source];
        return (
          error && (
            <LiveNotice
              key={source}
              text={
                <>
                  <strong>{fromEngine(error, 'message')}</strong> {fromEngine(error, 'remedy')}
                </>
              }
            >
              {retry(source)}
              {canDismiss && dismiss(source)}
            </LiveNotice>
          )
        );
      })}
      {awaitsMicrophone && <LiveNotice text={t('awaitsMicrophone')} />}
      {paused.map((sensor) => (
        <LiveNotice key={sensor} text={t(`paused.${sensor}`)}>
          {retry(sensor)}
        </LiveNotice>
      ))}
      {takenOverBy !== undefined && (
        <LiveNotice text={t('takenOver', { name: isolated(takenOverBy) })}>
          {dismiss('microphone')}
        </LiveNotice>
      )}
    </>
  );
}

/** Shows a notice about live audio or video. The children are the notice's buttons. */
export function LiveNotice(props: { readonly text: ReactNode; readonly children?: ReactNode }) {
  return (
    <div className="live-note small">
      <p role="alert">{props.text}</p>
      {props.children && <div>{props.children}</div>}
    </div>
  );
}
