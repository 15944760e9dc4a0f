// Declares the types that the tray uses from its library. npm under Node 20 does not install that optional package, so
// the package's own types may be missing.

declare module '@webviewjs/webview' {
  interface Menu {
    readonly items: readonly object[];
  }

  export interface TrayIcon {
    setIcon(data: Uint8Array, width: number, height: number): void;
    setMenu(menu: Menu): void;
    setTooltip(text: string): void;
    setTitle(text: string): void;
  }

  export class Application {
    createTrayIcon(options: {
      readonly id: string;
      readonly icon: { readonly data: Uint8Array; readonly width: number; readonly height: number };
      readonly menu: Menu;
    }): TrayIcon;
    on(
      event: 'custom-menu-click',
      listener: (event: { readonly customMenuEvent?: { readonly id: string } }) => void,
    ): void;
    pumpEvents(): void;
    exit(): void;
  }
}
