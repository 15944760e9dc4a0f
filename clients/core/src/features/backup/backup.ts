import { failed, succeeded } from '../../base/result.ts';
import type { FeatureContext, SignIn } from '../../engine/context.ts';
import type { PartOf } from '../../engine/feature.ts';
import { MAILBOX_SETTING } from '../../pool/rules/rules.ts';
import { Box } from '../mailbox/box.ts';
import { mailboxServiceOf } from '../mailbox/service.ts';
import { Switch } from '../mailbox/switch.ts';
import { Task } from '../mailbox/task.ts';
import type { backup } from './api.ts';

const [ON, OFF] = [{ isOn: true }, { isOn: false }];

export function start(engine: FeatureContext, { scope }: SignIn): PartOf<typeof backup> {
  const service = mailboxServiceOf(engine, scope);
  return {
    pool: (room) => {
      const box = new Box(service, room, () => {}, ['key', 'records']);
      const visit = new Task(room.scope, async () => {
        if (!service.hasBackup || !service.isUsable || room.isPassive || !room.isMember) return;
        await box.look();
        if (await setting.read()) await setting.write();
      });
      const setting = new Switch(room, box, () => {
        room.changed();
        visit.runAfter(0);
      });
      const setBackup = async (isOn: boolean) => {
        if (!room.isOwner) return failed('POOL_OWNERS_ONLY');
        if (isOn && !room.view().mailbox?.isOn)
          await room.writeSecond('setting', { v: 1, key: MAILBOX_SETTING, value: 'on' });
        await setting.set(isOn);
        return succeeded();
      };
      return {
        actions: { setBackup },
        view: () => (setting.wasChosen ? { backup: setting.isOn ? ON : OFF } : {}),
        onActive: () => void visit.run(),
        stop: service.listen(() => void visit.run()),
      };
    },
  };
}
