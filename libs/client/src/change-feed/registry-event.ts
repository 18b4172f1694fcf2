import {
  type ApiObject,
  areWritesShared,
  freezeJson,
  isEncrypted,
  storageKeyOf,
  writtenObject,
} from '@orrery/api/objects';
import { registryv1 } from '@orrery/proto';
import { BoundedMap } from '@orrery/runtime';

/** An event of the registry log and the object that it carries. With `isShared`, all consumers in this process have the same two: never change them. */
export class RegistryEvent {
  private parsed: ApiObject | undefined;
  private noted: ApiObject | undefined;

  constructor(
    readonly event: registryv1.Event,
    private readonly isShared = false,
  ) {}

  /** Only an API server can read the object, because it is stored encrypted: watch it there. */
  get isEncrypted(): boolean {
    return isEncrypted(this.event.object);
  }

  /** The frozen `object`, if this process has just written it. */
  get written(): ApiObject | undefined {
    const { event } = this;
    this.noted ??= writtenObject(storageKeyOf(event), event.object, event.revision);
    return this.noted;
  }

  /** After the change; for a deletion the last state. Only where the event has one, in plain text. */
  get object(): ApiObject {
    const { object } = this.event;
    this.parsed ??= this.isShared ? (this.written ?? parseShared(object)) : parse(object);
    return this.parsed;
  }
}

/** Beside shared objects it is frozen too, so that a change always throws, not only sometimes. */
function parseShared(bytes: Uint8Array): ApiObject {
  return areWritesShared() ? freezeJson(parse(bytes)) : parse(bytes);
}

function parse(bytes: Uint8Array): ApiObject {
  return JSON.parse(decoder.decode(bytes)) as ApiObject;
}

/** Events that are kept until all followers have had them: they read them within a few turns of each other. */
const recentMax = 256;

const decoder = new TextDecoder();

interface RecentEntry {
  readonly data: Uint8Array;
  readonly event: RegistryEvent;
}

/** By position: a broker outside the process hands each follower bytes of its own. */
const recent = new BoundedMap<number, RecentEntry>(recentMax);

/** Reads an entry of the registry log, once for all followers in this process that name its position. Logs of several clusters may have different entries at one position. */
export function readRegistryEvent(data: Uint8Array, position?: number): RegistryEvent {
  if (position === undefined) return new RegistryEvent(registryv1.Event.decode(data));
  const known = recent.get(position);
  if (known !== undefined && (known.data === data || Buffer.compare(known.data, data) === 0)) return known.event;
  const event = new RegistryEvent(registryv1.Event.decode(data), true);
  recent.set(position, { data, event });
  return event;
}
