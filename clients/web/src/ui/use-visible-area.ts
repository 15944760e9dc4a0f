// Keeps the layout within the part of the page that the on-screen keyboard leaves visible.

import { useEffect } from 'react';

/**
 * Sets CSS variables for the area that the keyboard leaves visible. They are needed because Safari ignores
 * `interactive-widget`: it keeps the page's height and pushes the page's top off the screen.
 */
export function useVisibleArea(): void {
  useEffect(() => {
    const area = window.visualViewport;
    if (area === null) return;
    const { style } = document.documentElement;
    const update = () => {
      // Zooming with two fingers also shrinks the area, and must not change the layout.
      const isCovered =
        area.scale < 1.01 && area.height < document.documentElement.clientHeight - 1;
      style.setProperty('--visible-top', isCovered ? `${area.offsetTop}px` : '');
      style.setProperty('--visible-height', isCovered ? `${area.height}px` : '');
    };
    area.addEventListener('resize', update);
    area.addEventListener('scroll', update);
    return () => {
      area.removeEventListener('resize', update);
      area.removeEventListener('scroll', update);
    };
  }, []);
}
