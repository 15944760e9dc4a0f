// The help dialog, which lists the keyboard shortcuts and leads to the introduction.

import { Compass } from 'lucide-react';
import { useState } from 'react';
import english from '../../../messages/en/help.json' with { type: 'json' };
import { texts } from '../../platform/language/texts.ts';
import { openDialog } from '../../platform/place/use-place.ts';
import { SHORTCUTS } from '../../shell/shortcuts.ts';
import { singleKeysOff } from '../../shell/use-keyboard.ts';
import { Advanced } from '../../ui/advanced.tsx';
import { Button } from '../../ui/button.tsx';
import { Dialog } from '../../ui/dialog.tsx';
import { Switch } from '../../ui/switch.tsx';
import { isTouchScreen } from '../../ui/touch.ts';
import './help-dialog.css';

const t = texts('help', english);

type Row = readonly [what: string, keys: readonly string[]];

export function HelpDialog({ onClose }: { readonly onClose: () => void }) {
  const [isOff, setIsOff] = useState(singleKeysOff.isSet);
  const rows = (areSingle: boolean) =>
    SHORTCUTS.filter(({ modifiers }) => (modifiers.length === 0) === areSingle).map((it): Row => {
      const key = 'name' in it ? it.name : it.key.toUpperCase();
      return [t(`action.${it.action}`), [...it.modifiers.map((name) => t(`key.${name}`)), key]];
    });
  const enter = t('key.enter');
  const writing: readonly Row[] = [
    [t('send'), isTouchScreen() ? [t('key.ctrl'), enter] : [enter]],
    [t('newLine'), isTouchScreen() ? [enter] : [t('key.shift'), enter]],
    [t('tag'), ['@']],
    [t('editLast'), ['↑']],
    [t('cancel'), [t('key.escape')]],
    [t('leave'), [t('key.escape')]],
  ];
  const reading: readonly Row[] = [
    [t('toActions'), [t('key.tab')]],
    [t('otherMessage'), ['↑', '↓']],
    [t('openActions'), [enter]],
  ];
  const keys = (
    <>
      <Keys title={t('everywhere')} rows={rows(false)} />
      <Keys title={t('writing')} rows={writing} />
      <Keys title={t('reading')} rows={reading} />
      <Keys title={t('outsideFields')} rows={rows(true)} />
      <Advanced startsOpen={isOff}>
        <div>
          <Switch
            label={t('singleKeys')}
            isOn={!isOff}
            busy={false}
            onChange={(isOn) => {
              singleKeysOff.set(!isOn);
              setIsOff(singleKeysOff.isSet());
            }}
          >
            {t('singleKeysHint')}
          </Switch>
        </div>
      </Advanced>
    </>
  );
  return (
    <Dialog title={t('title')} onClose={onClose}>
      <Button
        data-first
        icon={<Compass aria-hidden="true" />}
        onClick={() => openDialog('introduction')}
      >
        {t('introduction')}
      </Button>
      {isTouchScreen() ? (
        <details className="keys-folded">
          <summary>{t('withKeyboard')}</summary>
          <div className="dialog-form">{keys}</div>
        </details>
      ) : (
        keys
      )}
    </Dialog>
  );
}

function Keys(props: { readonly title: string; readonly rows: readonly Row[] }) {
  return (
    <section className="keys">
      <h3>{props.title}</h3>
      <dl>
        {props.rows.map(([what, keys]) => (
          <div key={what}>
            <dt>{what}</dt>
            <dd>
              {keys.map((key) => (
                <kbd key={key}>{key}</kbd>
              ))}
            </dd>
          </div>
        ))}
      </dl>
    </section>
  );
}
