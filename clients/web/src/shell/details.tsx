import {
  type DeviceView,
  findMemberDevice,
  type Id,
  type MemberView,
  type PoolView,
} from '@rockpool/client-core';
import { Ellipsis, LoaderCircle, Pencil, SlidersHorizontal, Unplug, X } from 'lucide-react';
import { memo } from 'react';
import { AlwaysOn } from '../features/always-on/always-on.tsx';
import { FileList } from '../features/files/file-list.tsx';
import { PoolLevel } from '../features/notifications/pool-level.tsx';
import { OwnPoolDetails } from '../features/own-devices/own-pool-details.tsx';
import { IgnoredPeople } from '../features/pools/members/ignored-people.tsx';
import { t } from '../features/pools/members/texts.ts';
import { PoolLimit } from '../features/storage/pool-limit.tsx';
import { fromEngine } from '../platform/language/language.ts';
import { openDialog } from '../platform/place/use-place.ts';
import { useView } from '../platform/services.ts';
import { Avatar } from '../ui/avatar.tsx';
import { Button, IconButton } from '../ui/button.tsx';
import { DEVICE_KINDS } from '../ui/device-kinds.ts';
import { deviceInWords, troubleToExplain } from '../ui/device-words.ts';
import { sharesName } from '../ui/distinct-name.ts';
import { PersonName } from '../ui/person-name.tsx';
import { Phrases } from '../ui/phrases.tsx';
import { poolName } from '../ui/pool-name.ts';
import { onlineFirst, presenceOf } from '../ui/presence.ts';
import { ONE_PANE, useMediaQuery } from '../ui/use-screen.ts';
import '../ui/two-lines.css';
import './details.css';

const NOBODY: readonly MemberView[] = [];

export function Details(props: {
  readonly pool: PoolView;
  /** Scrolls to an entry in the conversation. */
  readonly onShow: (entryId: Id) => void;
  readonly onClose: () => void;
}) {
  const { pool } = props;
  const isOwn = pool.id === useView().ownPool?.id;
  const Content = isOwn ? OwnPoolDetails : PoolDetails;
  // On a narrow screen, this pane is the page's main content.
  const isOnlyPane = useMediaQuery(ONE_PANE);
  const Pane = isOnlyPane ? 'main' : 'aside';
  return (
    <Pane className="details" aria-label={t('details')}>
      <header className="details-head">
        {isOnlyPane && <h1 className="visually-hidden">{t('details')}</h1>}
        <h2>{poolName(pool)}</h2>
        {!isOwn && (
          <IconButton
            label={t('settings')}
            icon={<SlidersHorizontal />}
            onClick={() => openDialog('settings')}
          />
        )}
        <IconButton label={t('closeDetails')} icon={<X />} onClick={props.onClose} />
      </header>
      <Content pool={pool} onShow={props.onShow} />
    </Pane>
  );
}

/** The pool's members with the connections to their devices, and its files. */
function PoolDetails(props: { readonly pool: PoolView; readonly onShow: (entryId: Id) => void }) {
  const { pool } = props;
  const { me } = useView();
  const members = onlineFirst(pool.members);
  return (
    <>
      <section>
        <h3>{t('members')}</h3>
        <ul aria-label={t('members')} className="details-members">
          {members.map((member) => (
            <Member
              key={member.userId}
              member={member}
              isOwner={pool.role === 'owner'}
              isShared={sharesName(member, pool.members)}
              relays={member.devices.some((it) => it.throughDeviceId) ? pool.members : NOBODY}
            />
          ))}
        </ul>
      </section>
      <FileList pool={pool} onShow={props.onShow} />
      <PoolLevel pool={pool} />
      <PoolLimit key={pool.id} poolId={pool.id} />
      <AlwaysOn pool={pool} />
      <IgnoredPeople pool={pool} />
      <div className="details-actions">
        {pool.marked !== undefined && (
          <Button look="quiet" onClick={() => openDialog('marked')}>
            {t('marked')}
          </Button>
        )}
        <Button look="quiet" onClick={() => openDialog('rename')}>
          {t('rename')}
        </Button>
        {me?.temporaryUntilMs === undefined && (
          <Button look="quiet" className="button-danger-text" onClick={() => openDialog('leave')}>
            {t('leave')}
          </Button>
        )}
      </div>
    </>
  );
}

/** Memoized: unchanged members keep their object identity, so only changed ones are rendered again. */
const Member = memo(function Member({
  member,
  isShared,
  isOwner,
  relays,
}: {
  readonly member: MemberView;
  readonly isShared: boolean;
  /** This person is one. */
  readonly isOwner: boolean;
  /** The members whose devices may relay for this one's. Empty while none does, so that the row stays memoized. */
  readonly relays: readonly MemberView[];
}) {
  const presence = presenceOf(member);
  const isToldByDevices = presence !== 'away' && member.devices.length > 0;
  return (
    <li className="details-member">
      <Avatar
        name={member.name}
        hue={member.hue}
        picture={member.picture}
        online={presence === 'online'}
      />
      <div className="details-member-words">
        <p>
          <strong className="two-lines">
            <PersonName person={member} isShared={isShared} />
          </strong>
          {member.isMe && ` ${t('isYou')}`}{' '}
          {member.role === 'owner' && <span className="details-role">{t('owner')}</span>}
        </p>
        <p className={isToldByDevices ? 'visually-hidden' : 'soft small'}>{t(presence)}</p>
        <ul>
          {member.devices.map((device) => (
            <Device
              key={device.deviceId}
              device={device}
              path={pathInWords(device, relays)}
              trouble={troubleToExplain(device, member.devices)}
            />
          ))}
        </ul>
      </div>
      {member.isMe ? (
        <IconButton label={t('alias')} icon={<Pencil />} onClick={() => openDialog('alias')} />
      ) : (
        <IconButton
          label={t(isOwner ? 'manage' : 'muteOrBlock', { name: member.name })}
          icon={<Ellipsis />}
          onClick={() => openDialog(`member/${member.userId}`)}
        />
      )}
    </li>
  );
});

function Device(props: {
  readonly device: DeviceView;
  readonly path: string;
  readonly trouble: DeviceView['trouble'];
}) {
  const { device, path, trouble } = props;
  const { Icon, name } = DEVICE_KINDS[device.kind];
  return (
    <li
      className="details-device small"
      data-path={device.isThis ? 'direct' : device.path}
      data-trouble={device.trouble?.code}
    >
      <Icon aria-hidden="true" />
      <bdi className="two-lines">{device.name ?? name}</bdi> ·{' '}
      <Phrases text={device.isOlder ? `${path} · ${t('olderVersion')}` : path} />
      {device.path === 'connecting' && <LoaderCircle aria-hidden="true" />}
      {device.path === 'unreachable' && <Unplug aria-hidden="true" />}
      {trouble !== undefined && <Trouble trouble={trouble} />}
    </li>
  );
}

function Trouble({ trouble }: { readonly trouble: NonNullable<DeviceView['trouble']> }) {
  return (
    <div className="details-trouble">
      <p>
        {fromEngine(trouble.reason)} {fromEngine(trouble.help)}
      </p>
      <Button look="quiet" onClick={() => openDialog('connection')}>
        {t('checkConnection')}
      </Button>
    </div>
  );
}

function pathInWords(device: DeviceView, relays: readonly MemberView[]): string {
  if (device.isThis) return t('path.this');

  // It may be running, and keep other pools only.
  if (device.path === 'offline' && device.kind === 'anchor') return t('path.elsewhere');
  const through = findMemberDevice(relays, device.throughDeviceId);
  const way =
    device.throughDeviceId === undefined
      ? t(`path.${device.path}`)
      : t('path.through', { device: deviceInWords(through, relays) });
  const ms = ['direct', 'relayed'].includes(device.path) ? device.roundTripMs : undefined;
  return ms === undefined ? way : t('pathWithTime', { way, ms });
}
