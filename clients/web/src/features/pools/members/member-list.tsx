// The list of members in a pool's details, and the buttons for this person's own membership.

import { type DeviceView, findMemberDevice, type Id, type MemberView } from '@rockpool/client-core';
import { Ellipsis, LoaderCircle, Pencil, Unplug } from 'lucide-react';
import { memo, useState } from 'react';
import { fromEngine } from '../../../platform/language/language.ts';
import { openDialog } from '../../../platform/place/use-place.ts';
import { useView } from '../../../platform/services.ts';
import type { PoolProps } from '../../../shell/feature.ts';
import { isFullDevice, isSilenced } from '../../../shell/rights.ts';
import { renderSlot, useSlots } from '../../../shell/slots.ts';
import { PersonAvatar } from '../../../ui/avatar.tsx';
import { Button, IconButton } from '../../../ui/button.tsx';
import { DEVICE_KINDS, deviceInWords, errorToExplain } from '../../../ui/device-words.ts';
import { shownName } from '../../../ui/distinct-name.ts';
import { OperatorContact } from '../../../ui/operator.tsx';
import { PersonName } from '../../../ui/person-name.tsx';
import { Phrases } from '../../../ui/phrases.tsx';
import { onlineFirst, presenceOf } from '../../../ui/presence.ts';
import { presenceInWords, t } from './texts.ts';
import '../../../ui/two-lines.css';

const NOBODY: readonly MemberView[] = [];
/** A list with more members than this is folded, so that the sections below it stay within reach. */
const UNFOLDED_MAX = 8;

/** Lists the pool's members and, on request, the connections to their devices. */
export function MemberList({ pool }: PoolProps) {
  const [hasDevices, setHasDevices] = useState(false);
  const [showsAll, setShowsAll] = useState(false);
  const count = pool.members.length;
  return (
    <section>
      <h3>{t('members')}</h3>
      <ul aria-label={t('members')} className="details-members">
        {onlineFirst(pool.members)
          .slice(0, showsAll ? count : UNFOLDED_MAX)
          .map((member) => (
            <Member
              key={member.userId}
              poolId={pool.id}
              member={member}
              hasDevices={hasDevices}
              isOwner={pool.role === 'owner' && pool.chat === undefined}
              hasRoles={pool.chat === undefined}
              isSilenced={isSilenced(pool, member)}
              relays={member.devices.some((it) => it.throughDeviceId) ? pool.members : NOBODY}
            />
          ))}
      </ul>
      {count > UNFOLDED_MAX && (
        <Button
          variant="quiet"
          className="details-connections"
          onClick={() => setShowsAll(!showsAll)}
        >
          {showsAll ? t('showFewer') : t('showAll', { count })}
        </Button>
      )}
      <Button
        variant="quiet"
        className="details-connections"
        aria-expanded={hasDevices}
        onClick={() => setHasDevices(!hasDevices)}
      >
        {t('connections')}
      </Button>
    </section>
  );
}

export function MembershipButtons({ pool: { chat, members, role } }: PoolProps) {
  const mayLeave = isFullDevice(useView());
  return (
    <>
      {(chat || role === 'owner') && (
        <Button variant="quiet" onClick={() => openDialog(chat ? 'invite' : 'rename')}>
          {t(chat ? 'chat.addPeople' : 'rename')}
        </Button>
      )}
      {mayLeave && members.length > 2 && (
        <Button variant="quiet" onClick={() => openDialog('anew')}>
          {t('fromPool')}
        </Button>
      )}
      {role === 'owner' && !chat && members.some((it) => it.role === 'owner' && !it.isMe) && (
        <Button variant="quiet" onClick={() => openDialog('step-down')}>
          {t('stepDown')}
        </Button>
      )}
      {mayLeave && (
        <Button variant="quiet" onClick={() => openDialog('leave')}>
          {t(chat ? 'chat.leave' : 'leave')}
        </Button>
      )}
    </>
  );
}

/** The row is memoised. Unchanged members keep their object identity, so only changed members are rendered again. */
const Member = memo(function Member({
  poolId,
  member,
  hasDevices,
  hasRoles,
  isOwner,
  isSilenced,
  relays,
}: {
  readonly poolId: Id;
  readonly member: MemberView;
  readonly hasDevices: boolean;
  readonly hasRoles: boolean;
  readonly isSilenced: boolean;
  /** Whether the person who looks at the list is an owner. */
  readonly isOwner: boolean;
  /**
   * All members of the pool, for naming the device that relays to this member. If nothing is relayed, this is a fixed
   * empty list, so that changes to other members do not render the row again.
   */
  readonly relays: readonly MemberView[];
}) {
  const presence = presenceOf(member);
  const isPlainlyOffline = presence === 'offline' && !member.isDeleted;
  const { memberButtons } = useSlots();
  return (
    <li className="details-member">
      <PersonAvatar person={member} online={presence === 'online'} />
      <div className="details-member-words">
        <p>
          <strong className="two-lines">
            <PersonName person={member} />
          </strong>
          {member.isMe && ` ${t('isYou')}`}{' '}
          {hasRoles && member.role === 'owner' && (
            <span className="details-role">{t('owner')}</span>
          )}
          {isSilenced && <span className="details-role">{t('silenced')}</span>}
        </p>
        {/* Most members are offline most of the time, so only the missing dot on the avatar shows that, and the text is for screen readers. */}
        <p className={isPlainlyOffline && !hasDevices ? 'visually-hidden' : 'soft small'}>
          {presenceInWords(member)}
        </p>
        <ul>
          {member.devices.map((device) => (
            <Device
              key={device.deviceId}
              device={device}
              isShown={hasDevices}
              path={pathInWords(device, relays)}
              error={errorToExplain(device, member.devices)}
            />
          ))}
        </ul>
      </div>
      {!member.isMe && !member.isDeleted && renderSlot(memberButtons, { poolId, member })}
      {member.isMe ? (
        <IconButton label={t('alias')} icon={<Pencil />} onClick={() => openDialog('alias')} />
      ) : (
        <IconButton
          label={t(isOwner ? 'manage' : 'muteOrBlock', { name: shownName(member) })}
          icon={<Ellipsis />}
          onClick={() => openDialog(`member/${member.userId}`)}
        />
      )}
    </li>
  );
});

function Device(props: {
  readonly device: DeviceView;
  readonly isShown: boolean;
  readonly path: string;
  readonly error: DeviceView['error'];
}) {
  const { device, path, error } = props;
  const { Icon, name } = DEVICE_KINDS[device.kind];
  const { version } = device;
  return (
    <li
      className="details-device small"
      // A device with a connection error is shown even while devices are hidden, because messages do not reach that
      // device.
      hidden={!props.isShown && error === undefined}
      data-path={device.isThis ? 'direct' : device.path}
      data-trouble={device.error?.code}
    >
      <Icon aria-hidden="true" />
      <bdi className="two-lines">{device.name ?? name}</bdi> ·{' '}
      <Phrases text={version ? `${path} · ${version}` : path} />
      {device.path === 'connecting' && <LoaderCircle aria-hidden="true" />}
      {device.path === 'unreachable' && <Unplug aria-hidden="true" />}
      {device.isSilent && <p className="soft">{t('silent')}</p>}
      {error !== undefined && <ConnectionError error={error} />}
    </li>
  );
}

function ConnectionError({ error }: { readonly error: NonNullable<DeviceView['error']> }) {
  return (
    <div className="details-trouble">
      <p>
        {fromEngine(error, 'reason')} {fromEngine(error, 'help')}
        <OperatorContact after={error.help} />
      </p>
      <Button variant="quiet" onClick={() => openDialog('connection')}>
        {t('checkConnection')}
      </Button>
    </div>
  );
}

function pathInWords(device: DeviceView, relays: readonly MemberView[]): string {
  if (device.isThis) return t('path.this');

  // An always-on device that is offline in this pool may be running, but only for other pools.
  if (device.path === 'offline' && device.kind === 'anchor') return t('path.elsewhere');
  const through = findMemberDevice(relays, device.throughDeviceId);
  const way =
    device.throughDeviceId === undefined
      ? t(`path.${device.path}`)
      : t('path.through', { device: deviceInWords(through, relays) });
  const ms = ['direct', 'relayed'].includes(device.path) ? device.roundTripMs : undefined;
  return ms === undefined ? way : t('pathWithTime', { way, ms });
}
