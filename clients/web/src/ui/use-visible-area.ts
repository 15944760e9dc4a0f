import { useEffect } from 'react';

/**
 * Tells the styles which part of the page the keyboard leaves visible. Safari ignores `interactive-widget`: it keeps the
 * page's height, and pushes its top out of the screen.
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
