// The whiteboard's menu, which saves the board as an image and opens the side panels.

import { ArchiveRestore, Download, Ellipsis, Keyboard, List } from 'lucide-react';
import { type ReactNode, type RefObject, useState } from 'react';
import { flushSync } from 'react-dom';
import { log } from '../../../platform/log.ts';
import { IconButton } from '../../../ui/button.tsx';
import { Popup } from '../../../ui/popup.tsx';
import { shareOrDownload } from '../../files/save-to-disk.ts';
import type { Editor } from '../edit/editor.ts';
import { toPng, toSvg } from '../paint/export.ts';
import type { Stage } from '../stage.ts';
import { t } from '../texts.ts';
import type { PanelName } from './panels.tsx';

export function BoardMenu(props: {
  readonly editor: Editor;
  readonly stage: RefObject<Stage | undefined>;
  readonly onPanel: (panel: PanelName) => void;
}) {
  const { editor, onPanel } = props;
  const [beside, setBeside] = useState<DOMRect>();
  const save = async (format: 'png' | 'svg') => {
    const { model } = editor;
    const images = props.stage.current?.images;
    if (images === undefined) return;
    try {
      const shapes = [...model.sorted];
      const file = await (format === 'png' ? toPng(shapes, images) : toSvg(shapes, model.get));
      const name = `whiteboard-${new Date().toISOString().slice(0, 10)}.${format}`;
      if (await shareOrDownload(file, name)) editor.say(t('said.saved'));
    } catch (cause) {
      log.warn('The board was not exported.', cause);
      editor.set({ problem: 'export' });
    }
  };
  const choice = (text: string, icon: ReactNode, choose: () => unknown) => (
    <button
      type="button"
      onClick={() => {
        flushSync(() => setBeside(undefined));
        choose();
      }}
    >
      {icon}
      {text}
    </button>
  );
  return (
    <>
      <IconButton
        label={t('menu')}
        icon={<Ellipsis />}
        aria-haspopup="dialog"
        onClick={({ currentTarget }) => setBeside(currentTarget.getBoundingClientRect())}
      />
      {beside && (
        <Popup title={t('menu')} beside={beside} onClose={() => setBeside(undefined)}>
          <div className="popup-choices">
            {choice(t('savePng'), <Download />, () => save('png'))}
            {choice(t('saveSvg'), <Download />, () => save('svg'))}
            {choice(t('list'), <List />, () => onPanel('shapes'))}
            {editor.state.mayWrite &&
              choice(t('erased'), <ArchiveRestore />, () => onPanel('erased'))}
            {choice(t('keys'), <Keyboard />, () => onPanel('keys'))}
          </div>
        </Popup>
      )}
    </>
  );
}
