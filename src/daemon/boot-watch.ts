import { type FSWatcher, watch } from "node:fs";
import type { Millis } from "../core/units.ts";
import { bootServiceDirectories, readBootServices } from "../io/host/boot-service-reader.ts";
import type { BootServices } from "../model/agents/boot-services.ts";

/** `systemctl enable` changes several links at once. */
const CALM_MS: Millis = 500;

/** Tells what the machine starts when it boots, now and whenever somebody has changed it. */
export class BootWatch {
  readonly #onChange: (services: BootServices) => void;
  #watchers: FSWatcher[] = [];
  #said = "";
  #timer: NodeJS.Timeout | undefined;

  constructor(onChange: (services: BootServices) => void) {
    this.#onChange = onChange;
    this.#look();
  }

  #look(): void {
    this.#timer = undefined;
    for (const watcher of this.#watchers) watcher.close();
    this.#watchers = bootServiceDirectories().flatMap((directory) => this.#watch(directory));
    const services = readBootServices();
    const text = JSON.stringify([...services]);
    if (text !== this.#said) this.#onChange(services);
    this.#said = text;
  }

  /** Where the kernel has no watches left the next start of the daemon looks again. */
  #watch(directory: string): FSWatcher[] {
    try {
      const watcher = watch(directory, { persistent: false }, () => {
        this.#timer ??= setTimeout(() => this.#look(), CALM_MS).unref();
      });
      return [watcher.on("error", () => watcher.close())];
    } catch {
      return [];
    }
  }
}
