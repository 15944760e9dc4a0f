// The dialog in which a member sets up and starts a broadcast.

import type { BroadcastRelays, PoolView } from '@rockpool/client-core';
import { BROADCAST_TITLE_BYTES_MAX } from '@rockpool/protocol/limits';
import { useEffect, useId, useRef, useState } from 'react';
import { useServices } from '../../platform/services.ts';
import type { Outbox } from '../../shell/composer/outbox.ts';
import { canCaptureScreen } from '../../shell/live/capture/ask.ts';
import { Capture } from '../../shell/live/capture/capture.ts';
import { DeviceFields } from '../../shell/live/capture/device-fields.tsx';
import { Button } from '../../ui/button.tsx';
import { Dialog } from '../../ui/dialog.tsx';
import { Failure } from '../../ui/failure.tsx';
import { TextField } from '../../ui/field.tsx';
import { useObservable } from '../../ui/observable.ts';
import { SelectField } from '../../ui/select-field.tsx';
import { Switch } from '../../ui/switch.tsx';
import { tooLongInWords } from '../../ui/too-long.ts';
import { useAction } from '../../ui/use-action.ts';
import { canEncode } from './encoder.ts';
import { captureFor, type InputKind, sensorsOf } from './input.ts';
import { canRecord } from './recorder.ts';
import { CANNOT_ENCODE, type SendingChoice, sending, startSending } from './sending.ts';
import { t } from './texts.ts';

const KINDS: readonly InputKind[] = ['microphone', 'camera', 'screen', 'file'];
const RELAYS: readonly BroadcastRelays[] = ['members', 'owners', 'nobody'];

type Form = Omit<SendingChoice, 'poolId' | 'signal' | 'onRecorded'>;

export function BroadcastDialog(props: {
  readonly pool: PoolView;
  readonly outbox: Outbox;
  readonly onClose: () => void;
}) {
  const { rockpool } = useServices();
  const { busy, error = canEncode() ? undefined : CANNOT_ENCODE, run } = useAction();
  const [form, setForm] = useState<Form>(() => ({
    capture: new Capture(),
    kind: 'microphone',
    title: '',
    relays: 'members',
    isRecorded: false,
  }));
  // Opening this dialog with Back or a typed address must not start a second broadcast.
  const isSending = useObservable(sending) !== undefined;
  const starting = useRef<AbortController>(null);
  const { capture } = form;
  useEffect(
    () => () => {
      starting.current?.abort();
      // Once the broadcast has begun, it owns the capture and closes it itself.
      if (sending.get()?.choice.capture !== capture) capture.close();
    },
    [capture],
  );
  const poolId = props.pool.id;
  // The recording is sent to the whole pool, because every member could listen.
  const onRecorded = (file: File) =>
    props.outbox.sendFiles({ poolId, whisperTo: undefined }, [file]);
  const isGood =
    canEncode() && !isSending && !tooLongInWords(form.title, BROADCAST_TITLE_BYTES_MAX);
  return (
    <Dialog title={t('start')} onClose={props.onClose}>
      <form
        className="dialog-form"
        onSubmit={async (event) => {
          event.preventDefault();
          if (busy) return;
          starting.current = new AbortController();
          const { signal } = starting.current;
          const choice = { ...form, title: form.title.trim(), poolId, signal, onRecorded };
          if ((await run(() => startSending(rockpool, choice))).ok) props.onClose();
        }}
      >
        <p className="soft">{t('lead')}</p>
        <Fields form={form} change={(part) => setForm({ ...form, ...part })} />
        <div className="dialog-form broadcast-go">
          {error !== undefined && <Failure error={error} />}
          <Button variant="primary" type="submit" busy={busy} disabled={!isGood}>
            {t('goLive')}
          </Button>
        </div>
      </form>
    </Dialog>
  );
}

function Fields({ form, change }: { readonly form: Form; change(part: Partial<Form>): void }) {
  const fileId = useId();
  const kinds = KINDS.filter((kind) => kind !== 'screen' || canCaptureScreen());
  return (
    <>
      <SelectField
        label={t('kind')}
        value={form.kind}
        options={kinds.map((value) => ({ value, text: t(`kind.${value}`) }))}
        onChoose={(kind) => {
          form.capture.close();
          if (kind === 'camera') void captureFor(kind, form.capture);
          change({ kind, file: undefined });
        }}
      />
      <Preview {...form} />
      {form.kind === 'file' && (
        <div className="field broadcast-file">
          <label htmlFor={fileId}>{t('file')}</label>
          <input
            id={fileId}
            type="file"
            accept="audio/*,video/*"
            required
            onChange={({ target }) => change({ file: target.files?.[0] })}
          />
        </div>
      )}
      <TextField
        label={t('title')}
        value={form.title}
        bytesMax={BROADCAST_TITLE_BYTES_MAX}
        onChange={({ target }) => change({ title: target.value })}
      />
      {canRecord() && (
        <div>
          <Switch
            label={t('record')}
            isOn={form.isRecorded}
            busy={false}
            onChange={(isRecorded) => change({ isRecorded })}
          >
            {t('recordHint')}
          </Switch>
        </div>
      )}
      <details className="broadcast-more">
        <summary>{t('more')}</summary>
        <SelectField
          label={t('relays')}
          hint={t(`relaysHint.${form.relays}`)}
          value={form.relays}
          options={RELAYS.map((value) => ({ value, text: t(`relays.${value}`) }))}
          onChoose={(relays) => change({ relays })}
        />
      </details>
    </>
  );
}

/**
 * The preview waits for a click. Otherwise a link to this dialog could turn on the microphone, and the microphone would
 * also turn on for somebody who wants to broadcast a file.
 */
function Preview({ kind, capture }: Form) {
  const { tracks } = useObservable(capture.state);
  if (kind === 'file') return null;
  const isOn = tracks[kind] !== undefined;
  return (
    <>
      {kind !== 'camera' && (
        <div>
          <Button onClick={() => (isOn ? capture.close() : captureFor(kind, capture))}>
            {t(isOn ? 'preview.off' : `preview.${kind}`)}
          </Button>
        </div>
      )}
      <DeviceFields capture={capture} kinds={sensorsOf(kind)} />
    </>
  );
}
