// The dialog with the notification settings for this browser, and the quiet hours.

import { notifiesWithoutWindow } from '@rockpool/client-core/updates';
import type { QuietHours } from '@rockpool/protocol/push';
import english from '../../../messages/en/notifications.json' with { type: 'json' };
import trayEnglish from '../../../messages/en/tray.json' with { type: 'json' };
import { isAgentWindow } from '../../platform/adapters/agent-window.ts';
import { texts } from '../../platform/language/texts.ts';
import { openDialog } from '../../platform/place/use-place.ts';
import { useServices, useView } from '../../platform/services.ts';
import { Button } from '../../ui/button.tsx';
import { Dialog } from '../../ui/dialog.tsx';
import { Failure } from '../../ui/failure.tsx';
import { TextField } from '../../ui/field.tsx';
import { Switch } from '../../ui/switch.tsx';
import { useAction } from '../../ui/use-action.ts';
import { setSetting, turnOn, useNotificationSettings, useSetting } from './settings.ts';
import { TestNotification } from './test-notification.tsx';
import './notifications.css';

const t = texts('notifications', english);
const inWindow = texts('tray', trayEnglish);

const NIGHT: QuietHours = { from: 22 * 60, to: 7 * 60 };
const MINUTE_MS = 60_000;

export function NotificationsDialog({ onClose }: { readonly onClose: () => void }) {
  return (
    <Dialog title={t('title')} onClose={onClose}>
      <p className="soft small" data-first tabIndex={-1}>
        {t('levelsElsewhere')}
      </p>
      <ThisBrowser />
      {isAgentWindow && <WithoutWindow />}
      <Quiet />
    </Dialog>
  );
}

function ThisBrowser() {
  const { lock } = useServices();
  const { permission, isOn, push } = useNotificationSettings();
  if (permission !== 'granted' && permission !== 'default') {
    return (
      <div className="dialog-choice notifications-unavailable" role="status">
        <p>{t(permission)}</p>
        {permission === 'uninstalled' && (
          <Button variant="primary" onClick={() => openDialog('install')}>
            {t('showInstall')}
          </Button>
        )}
      </div>
    );
  }
  const reach = push === 'on' || push === 'unoffered' || push === 'failed' ? push : 'waiting';
  return (
    <>
      <div>
        <Switch
          label={isAgentWindow ? inWindow('notifyOpen') : t('here')}
          isOn={isOn}
          busy={false}
          onChange={(wants) => (wants ? void turnOn() : setSetting('choice', 'off'))}
        >
          {isOn ? t(isAgentWindow ? 'inWindow' : `push.${reach}`) : t('offHere')}
        </Switch>
      </div>
      {isOn && !isAgentWindow && push === 'on' && <TestNotification />}
      {isOn && lock !== undefined && <p className="small">{t('locked')}</p>}
      {isOn && lock === undefined && !isAgentWindow && <ShowText />}
    </>
  );
}

/**
 * The switch for notifications while the desktop app's window is closed. The agent shows those itself, so they do not
 * depend on the browser's permission.
 */
function WithoutWindow() {
  const { isOn } = useNotificationSettings();
  const notifies = notifiesWithoutWindow(useSetting('closed'), useSetting('choice'));
  return (
    <>
      <div>
        <Switch
          label={inWindow('notifyClosed')}
          isOn={notifies}
          busy={false}
          onChange={(wants) => setSetting('closed', wants ? 'on' : 'off')}
        >
          {inWindow('notifyClosedHint')}
        </Switch>
      </div>
      {(isOn || notifies) && <ShowText />}
    </>
  );
}

function ShowText() {
  const { hidesText } = useNotificationSettings();
  return (
    <div>
      <Switch
        label={t('showText')}
        isOn={!hidesText}
        busy={false}
        onChange={(shows) => setSetting('text', shows ? 'shown' : 'hidden')}
      >
        {t(hidesText ? 'textHidden' : 'textShown')}
      </Switch>
    </div>
  );
}

function Quiet() {
  const { rockpool } = useServices();
  const hours = useView().me?.quietHours;
  const { busy, error, run } = useAction();
  const save = (next: QuietHours | undefined) => void run(() => rockpool.setQuietHours(next));
  return (
    <div>
      <Switch
        label={t('quiet')}
        isOn={hours !== undefined}
        busy={busy}
        onChange={(isOn) => save(isOn ? NIGHT : undefined)}
      >
        {t('quietHint')}
      </Switch>
      {hours !== undefined && (
        <div className="notifications-hours">
          {(['from', 'to'] as const).map((end) => (
            <TextField
              key={end}
              label={t(`quiet.${end}`)}
              type="time"
              defaultValue={new Date(hours[end] * MINUTE_MS).toISOString().slice(11, 16)}
              onChange={({ target }) => {
                const minute = Math.floor(target.valueAsNumber / MINUTE_MS);
                if (!Number.isNaN(minute)) save({ ...hours, [end]: minute });
              }}
            />
          ))}
        </div>
      )}
      {error !== undefined && <Failure error={error} />}
    </div>
  );
}
