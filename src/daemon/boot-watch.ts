import { type FSWatcher, watch } from "node:fs";
import type { Millis } from "../core/units.ts";
import { bootServiceDirectories, readBootServices } from "../io/host/boot-service-reader.ts";
import type { BootServices } from "../model/agents/boot-services.ts";

/** `systemctl enable` changes several links at once. */
const DEBOUNCE_MS: Millis = 500;

/** Reports the services that the host starts at boot, initially and after every change. */
export class BootWatch {
  readonly #onChange: (services: BootServices) => void;
  #watchers: FSWatcher[] = [];
  #reported = "";
  #timer: NodeJS.Timeout | undefined;

  constructor(onChange: (services: BootServices) => void) {
    this.#onChange = onChange;
    this.#scan();
  }

  #scan(): void {
    this.#timer = undefined;
    for (const watcher of this.#watchers) watcher.close();
    this.#watchers = bootServiceDirectories().flatMap((directory) => this.#watch(directory));
    const services = readBootServices();
    const text = JSON.stringify([...services]);
    if (text !== this.#reported) this.#onChange(services);
    this.#reported = text;
  }

  /** If the kernel has no inotify watches left, changes go unnoticed until the daemon restarts. */
  #watch(directory: string): FSWatcher[] {
    try {
      const watcher = watch(directory, { persistent: false }, () => {
        this.#timer ??= setTimeout(() => this.#scan(), DEBOUNCE_MS).unref();
      });
      return [watcher.on("error", () => watcher.close())];
    } catch {
      return [];
    }
  }
}
