// Cameras that show a drawn face inside a frame, so that a screenshot tells whether a picture is whole.
import type { Page } from 'playwright-core';

/** Gives the page a front and a back camera of this size. The back one has another colour. */
export async function useFaceCameras(
  page: Page,
  camera: { readonly width: number; readonly height: number; readonly hue: number },
): Promise<void> {
  await page.context().grantPermissions(['camera', 'microphone']);
  await page.evaluate(({ width, height, hue }) => {
    const film = (isBack: boolean) => {
      const canvas = Object.assign(document.createElement('canvas'), { width, height });
      const pen = canvas.getContext('2d') as CanvasRenderingContext2D;
      const unit = Math.min(width, height) / 10;
      const oval = (colour: string, x: number, y: number, across: number, down: number) => {
        pen.fillStyle = colour;
        pen.beginPath();
        pen.ellipse(
          width / 2 + x * unit,
          height / 2 + y * unit,
          across * unit,
          down * unit,
          0,
          0,
          7,
        );
        pen.fill();
      };
      setInterval(() => {
        oval(`hsl(${hue + (isBack ? 180 : 0)} 30% 65%)`, 0, 0, 20, 20);
        oval(`hsl(${hue} 45% 30%)`, 0, 8, 4.5, 5.5);
        oval('#e0ac89', 0, -0.5, 2.4, 3.1);
        for (const x of [-1, 1]) oval('#332211', x, -1, 0.25, 0.25);
        oval('#883333', 0, 1.2, 0.8, 0.25);
        pen.strokeRect(unit / 2, unit / 2, width - unit, height - unit);
      }, 500);
      return canvas.captureStream();
    };
    const devices = navigator.mediaDevices;
    const [capture, list] = [
      devices.getUserMedia.bind(devices),
      devices.enumerateDevices.bind(devices),
    ];
    const back = { kind: 'videoinput', deviceId: 'back', groupId: 'back', label: 'Back camera' };
    devices.enumerateDevices = async () => [...(await list()), back as MediaDeviceInfo];
    devices.getDisplayMedia = async () => film(true);
    devices.getUserMedia = async (wanted = {}) => {
      if (!wanted.video) return capture(wanted);
      const isBack = /environment|back/.test(JSON.stringify(wanted.video));
      const stream = film(isBack);
      for (const track of stream.getTracks())
        track.getSettings = () => ({ facingMode: isBack ? 'environment' : 'user' });
      return stream;
    };
  }, camera);
}
