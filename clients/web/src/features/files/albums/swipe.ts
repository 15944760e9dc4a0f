// Wraps PhotoSwipe, which moves and zooms the viewer's slides. PhotoSwipe's own controls and contents are not used,
// because it writes them as HTML, which the page's Trusted Types forbid. Instead it gets an empty element for each
// slide, which React fills.

import type { Id } from '@rockpool/client-core';
import PhotoSwipe from 'photoswipe';
import { useEffect, useEffectEvent, useRef, useState } from 'react';
import { claimDrag } from '../../../ui/touch.ts';
import 'photoswipe/style.css';

/** The height of the strip at the lower edge of a video in which browsers show the video's controls. */
const VIDEO_CONTROLS_PX = 72;

export interface SlideData {
  readonly width: number;
  readonly height: number;
  readonly isZoomable: boolean;
}

export interface SlideBox {
  readonly key: number;
  readonly id: Id;
  readonly element: HTMLElement;
}

let lastKey = 0;

/** `ids` must be memoised, because a new array rebuilds the viewer. `parent` must be on the screen. */
export function useSwipe(options: {
  readonly parent: HTMLElement | null;
  readonly ids: readonly Id[];
  readonly shownId: Id;
  dataOf(id: Id): SlideData;
  onShown(id: Id): void;
  onTap(): void;
  onClose(): void;
}) {
  const { parent, ids } = options;
  const instance = useRef<PhotoSwipe>(undefined);
  const [boxes, setBoxes] = useState<readonly SlideBox[]>([]);
  const latest = useEffectEvent(() => options);
  useEffect(() => {
    if (parent === null) return;
    const idAt = (index: number) => ids[index] ?? '';
    const opened = new PhotoSwipe({
      dataSource: ids.map(() => ({})),
      index: Math.max(0, ids.indexOf(latest().shownId)),
      appendToEl: parent,
      loop: false,
      bgOpacity: 1,
      showHideAnimationType: 'none',
      preload: [1, 1],
      tapAction: () => latest().onTap(),
      imageClickAction: 'zoom',
      // The surrounding dialog handles Escape and the focus.
      ...{ escKey: false, trapFocus: false, returnFocus: false },
      ...{ close: false, zoom: false, counter: false, preloader: false },
      ...{ arrowPrev: false, arrowNext: false },
    });
    opened.addFilter('itemData', (_, index) => latest().dataOf(idAt(index)));
    opened.addFilter('isContentZoomable', (_, { data }) => data['isZoomable'] === true);
    opened.on('contentLoad', (event) => {
      event.preventDefault();
      const element = document.createElement('div');
      element.className = 'pswp__img slide';
      event.content.element = element;
      const box = { key: ++lastKey, id: idAt(event.content.index), element };
      setBoxes((before) => [...before, box]);
    });
    opened.on('contentDestroy', ({ content }) =>
      setBoxes((before) => before.filter(({ element }) => element !== content.element)),
    );
    opened.on('change', () => latest().onShown(idAt(opened.currIndex)));
    opened.on('pointerDown', (event) => {
      if (isOnControl(event.originalEvent)) event.preventDefault();
      else claimDrag(event.originalEvent);
    });
    opened.on('keydown', (event) => {
      if (event.originalEvent.target instanceof HTMLVideoElement) event.preventDefault();
    });
    let isRemoved = false;
    opened.on('close', () => isRemoved || latest().onClose());
    opened.init();
    // The library lays its slides out from left to right in every language.
    opened.element?.setAttribute('dir', 'ltr');
    for (const name of ['role', 'tabindex']) opened.element?.removeAttribute(name);
    instance.current = opened;
    return () => {
      isRemoved = true;
      opened.destroy();
      setBoxes([]);
    };
  }, [parent, ids]);
  return {
    boxes,
    step: (by: -1 | 1) => instance.current?.goTo(instance.current.potentialIndex + by),
    toggleZoom: () => instance.current?.toggleZoom(),
    /** This method must be called when `dataOf` returns a different size for a slide. */
    resize(id: Id): void {
      const content = instance.current?.contentLoader.getContentByIndex(ids.indexOf(id));
      const { width, height } = options.dataOf(id);
      if (content === undefined || (content.width === width && content.height === height)) return;
      for (const sized of [content, content.slide ?? {}]) Object.assign(sized, { width, height });
      content.slide?.resize();
    },
  };
}

function isOnControl({ target, clientY }: PointerEvent): boolean {
  if (target instanceof HTMLVideoElement)
    return clientY > target.getBoundingClientRect().bottom - VIDEO_CONTROLS_PX;
  return target instanceof Element && target.closest('button') !== null;
}
