// Every shared component in every state, on one page: the scene `components`.

import type { ClientView, FileEntry, PoolView, ServerView } from '@rockpool/client-core';
import { Plus, Settings } from 'lucide-react';
import { type ReactNode, useState } from 'react';
import { FileCard } from '../src/features/files/file-card.tsx';
import { VoiceButton } from '../src/features/files/voice/voice-button.tsx';
import { useView } from '../src/platform/services.ts';
import { Attachments } from '../src/shell/composer/attachments.tsx';
import type { Draft } from '../src/shell/composer/draft.ts';
import type { Outbox, Outgoing } from '../src/shell/composer/outbox.ts';
import { OutgoingList } from '../src/shell/composer/outgoing-list.tsx';
import { AlarmBanner } from '../src/shell/conversation/conversation.tsx';
import { PoolItem } from '../src/shell/rail/pool-rail.tsx';
import { ServerStatus } from '../src/shell/rail/server-status.tsx';
import { Avatar } from '../src/ui/avatar.tsx';
import { Button, IconButton } from '../src/ui/button.tsx';
import { Caution } from '../src/ui/caution.tsx';
import { Dialog } from '../src/ui/dialog.tsx';
import { Failure } from '../src/ui/failure.tsx';
import { TextField } from '../src/ui/field.tsx';
import { LanguageField } from '../src/ui/language-field.tsx';
import { Notices } from '../src/ui/notices.tsx';
import { PersonName } from '../src/ui/person-name.tsx';
import { ProgressBar } from '../src/ui/progress-bar.tsx';
import { QrCode } from '../src/ui/qr-code.tsx';
import { RemainingTime } from '../src/ui/remaining-time.tsx';
import { SelectField } from '../src/ui/select-field.tsx';
import { Step } from '../src/ui/step.tsx';
import { Switch } from '../src/ui/switch.tsx';
import { ada } from './example-members.ts';
import '../src/shell/rail/pool-rail.css';
import '../src/ui/font.css';
import './components.css';

const nothing = () => {};
const ERROR = { code: 'OFFLINE', message: 'No server answers.', remedy: 'Try again.' } as const;
const FILE = new File(['High water at six'], 'tides.txt');
const NO_CHANGES = { detach: nothing, group: nothing, ungroup: nothing };
const OUTGOING: readonly Outgoing[] = [
  { id: 1, poolId: '', kind: 'file', file: FILE, shareRead: 0.5, batch: { count: 1 } },
  { id: 4, poolId: '', kind: 'file', file: FILE, shareRead: 0.5, batch: { count: 20 } },
  { id: 2, poolId: '', kind: 'text', text: 'See you there' },
  { id: 3, poolId: '', kind: 'text', text: 'Are you coming?', error: ERROR },
];
const OUTBOX: Outbox = {
  items: [],
  sendText: () => new Promise(nothing),
  keepRecording: () => undefined,
  setAttached: nothing,
  sendFiles: nothing,
  retry: nothing,
  drop: nothing,
};
const TRANSFERS: readonly Partial<FileEntry['transfer']>[] = [
  { state: 'waiting', sources: [] },
  { state: 'waiting', sources: [], queued: true },
  { state: 'receiving' },
  { state: 'failed', sources: [] },
  { state: 'complete' },
];
const SERVERS: readonly Partial<ServerView>[] = [
  {},
  { status: 'connecting' },
  { status: 'offline' },
];

export function Components() {
  return (
    <main className="components">
      <h1>Components</h1>
      <Controls />
      <Signs />
      <Features view={useView()} />
    </main>
  );
}

function Group(props: { readonly name: string; readonly children: ReactNode }) {
  return (
    <section>
      <h2>{props.name}</h2>
      {props.children}
    </section>
  );
}

function Controls() {
  const [isOpen, setIsOpen] = useState(false);
  return (
    <>
      <Group name="Buttons">
        {(['primary', 'plain', 'quiet'] as const).map((variant) => (
          <p key={variant} className="components-row">
            <Button variant={variant} icon={<Plus aria-hidden="true" />}>
              {variant}
            </Button>
            <Button variant={variant} busy>
              busy
            </Button>
            <Button variant={variant} disabled>
              disabled
            </Button>
          </p>
        ))}
        <p className="components-row">
          <IconButton label="Settings" icon={<Settings />} />
          <IconButton label="Disabled settings" icon={<Settings />} disabled />
          <Button onClick={() => setIsOpen(true)}>Open a dialog</Button>
        </p>
        {isOpen && (
          <Dialog title="Dialog" onClose={() => setIsOpen(false)}>
            <Step>
              <p data-first tabIndex={-1}>
                On a phone this is a sheet.
              </p>
            </Step>
          </Dialog>
        )}
      </Group>
      <Group name="Fields">
        <TextField label="Empty" hint="A hint" />
        <TextField label="Read only" value="Island weekend" readOnly />
        <TextField label="Too long" value="Island weekend" bytesMax={6} onChange={nothing} />
        <SelectField
          label="Choice"
          value={1}
          options={[{ value: 1, text: 'One' }]}
          onChoose={nothing}
        />
        <LanguageField />
      </Group>
      <Group name="Switches">
        <Switch label="On" isOn busy={false} onChange={nothing}>
          What it means
        </Switch>
        <Switch label="Off" isOn={false} busy={false} onChange={nothing}>
          What it means
        </Switch>
        <Switch label="Busy" isOn busy onChange={nothing}>
          What it means
        </Switch>
      </Group>
    </>
  );
}

function Signs() {
  return (
    <>
      <Group name="People">
        <p className="components-row">
          <Avatar name={ada.name} hue={ada.hue} />
          <Avatar name={ada.name} hue={ada.hue} online />
          <Avatar name={ada.name} hue={ada.hue} picture="/icon.svg" />
          <Avatar name="Island weekend" hue={196} square />
          <Avatar name="" hue={170} icon={<Settings />} square online />
        </p>
        <PersonName person={ada} />
        <PersonName person={ada} showsId />
        <PersonName person={{ ...ada, hasInventedName: true }} />
      </Group>
      <Group name="Messages to the person">
        <Caution>Read this before you go on.</Caution>
        <Failure error={ERROR} />
        {(['notice', 'check', 'stop'] as const).map((level) => (
          <AlarmBanner key={level} alarm={{ level, message: `Alarm: ${level}` }} />
        ))}
        <Notices
          notices={(['info', 'good', 'bad'] as const).map((tone, id) => ({
            id,
            tone,
            text: `Notice: ${tone}`,
          }))}
        />
      </Group>
      <Group name="Progress and codes">
        {[0, 40, 100].map((value) => (
          <ProgressBar key={value} label={`${value} percent`} value={value} max={100} />
        ))}
        <RemainingTime expiryMs={Date.now() + 100_000} />
        <RemainingTime expiryMs={0} />
        <QrCode text="https://pool.example.org" label="QR code" />
      </Group>
    </>
  );
}

function Features({ view: { pools, server } }: { readonly view: ClientView }) {
  const file = pools[0]?.files[0];
  return (
    <>
      <Group name="Pools and servers">
        {pools.map((pool, i) => (
          <PoolItem
            key={pool.id}
            pool={pool}
            isOwn={false}
            draft=""
            active={i === 0}
            onOpen={nothing}
          />
        ))}
        {pools[0] && (
          <PoolItem pool={pools[0]} isOwn draft="Milk" active={false} onOpen={nothing} />
        )}
        {SERVERS.map((state) => (
          <ServerStatus key={JSON.stringify(state)} server={{ ...server, ...state }} />
        ))}
      </Group>
      <Group name="Sending">
        <Attachments draft={{ ...NO_CHANGES, files: [FILE], folders: [] }} />
        <div className="composer-row">
          <VoiceButton pool={{} as PoolView} draft={{} as Draft} outbox={OUTBOX} disabled={false} />
        </div>
        <OutgoingList members={[]} items={OUTGOING} outbox={OUTBOX} onSendNow={nothing} />
      </Group>
      <Group name="Files">
        {file &&
          TRANSFERS.map((state) => (
            <FileCard
              key={JSON.stringify(state)}
              poolId=""
              entry={{ ...file, transfer: { ...file.transfer, ...state } }}
            />
          ))}
      </Group>
    </>
  );
}
