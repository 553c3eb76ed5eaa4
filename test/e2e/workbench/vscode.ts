/** A VS Code with the packed extension, in which windows are opened. */
import { execFileSync } from 'node:child_process';
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import type { Browser } from 'playwright-core';
import { afterAll, afterEach, inject } from 'vitest';
import type { Places } from '../global-setup.ts';
import { openPage, startBrowser } from './browser.ts';
import { startServer, type ServerOptions, type VscodeServer } from './server.ts';
import { Workbench } from './workbench.ts';

export class Vscode {
  readonly #places: Places;
  readonly #server: VscodeServer;
  readonly #browser: Browser;
  #window: Workbench | undefined;
  /** Blocked requests to other origins. */
  readonly refused: string[] = [];

  private constructor(places: Places, server: VscodeServer, browser: Browser) {
    this.#places = places;
    this.#server = server;
    this.#browser = browser;
  }

  /** @param options what differs from an English VS Code with Lockproof alone */
  static async start(options: Partial<ServerOptions> = {}): Promise<Vscode> {
    const places = inject('places');
    const server = await startServer(places.vscode, {
      ...options,
      extensions: [places.vsix, ...(options.extensions ?? [])],
    });
    try {
      return new Vscode(places, server, await startBrowser(places.browser));
    } catch (error) {
      await server.stop();
      throw error;
    }
  }

  /** Folder of Lockproof as it is installed. */
  get installed(): string {
    const { extensions } = this.#server;
    const folder = readdirSync(extensions).find((name) => name.startsWith('lockproof.lockproof-vscode'));
    if (!folder) throw new Error('Lockproof is not installed');
    return join(extensions, folder);
  }

  /** How many language servers run, in all windows. */
  countServers(): number {
    const commands = execFileSync('ps', ['-A', '-ww', '-o', 'args='], { encoding: 'utf8' }).split('\n');
    return commands.filter((command) => command.includes(join(this.installed, 'dist/server.js'))).length;
  }

  /**
   * Opens a folder, or a `.code-workspace` file, in a new window. The one before is closed: a window costs more than all that
   * a test does in it.
   * @param path the folder has to hold a file
   */
  async open(path: string): Promise<Workbench> {
    await this.#window?.page.context().close();
    const page = await openPage(this.#browser, this.#server.url, this.refused);
    this.#window = new Workbench(page, path, this.#places);
    await this.#window.load(this.#server.url);
    return this.#window;
  }

  /** Keeps the open window as a failed test left it. */
  async showFailure(test: string): Promise<void> {
    await this.#window?.saveArtifact(`failed-${test}`);
  }

  async stop(): Promise<void> {
    await this.#browser.close();
    await this.#server.stop();
  }
}

/** Starts a VS Code that ends with the tests of the file, or of the `describe` around it. */
export async function ownVscode(options?: Partial<ServerOptions>): Promise<Vscode> {
  const vscode = await Vscode.start(options);
  afterEach(async ({ task }) => {
    if (task.result?.state === 'fail') await vscode.showFailure(task.name);
  });
  afterAll(() => vscode.stop());
  return vscode;
}
