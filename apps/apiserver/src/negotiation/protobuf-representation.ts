import {
  encodeProtobuf,
  encodeProtobufList,
  encodeProtobufMessage,
  encodeWatchFrame,
  type KindedObject,
  protobufWatchMediaType,
  type Status,
} from '@orrery/api';
import type { Timers } from '@orrery/runtime';
import type { CachedObject } from '../cache/cached-object.ts';
import type { ApiResponse } from '../http/api-response.ts';
import type { ListMetadata, Representation, WatchEventType } from './representation.ts';

/** JSON bytes of a list's items that are encoded before other requests get a turn: about 10 ms. */
const sliceBytesMax = 256 * 1024;

/** What the client gets of the stored objects. */
export interface ProtobufShape {
  readonly list: KindedObject;
  /** Absent: the objects as they are stored. Only then are their encodings shared between requests. */
  readonly item?: (object: CachedObject) => KindedObject;
}

/** Encodings of stored objects, for as long as the cache holds the object. */
const messages = new WeakMap<CachedObject, Uint8Array>();
const frames = new WeakMap<CachedObject, { readonly type: WatchEventType; readonly frame: Uint8Array }>();

/** Writes watches in protobuf, and adds the protobuf form to the responses of `json`. */
export class ProtobufRepresentation implements Representation {
  readonly watchMediaType = protobufWatchMediaType;

  constructor(
    private readonly json: Representation,
    private readonly shape: ProtobufShape,
  ) {}

  object(object: CachedObject, status?: number): ApiResponse {
    const protobuf = async () => encodeProtobuf(this.shaped(object));
    return { ...this.json.object(object, status), negotiated: { protobuf } };
  }

  list(objects: readonly CachedObject[], metadata: ListMetadata): ApiResponse {
    const head = { ...this.shape.list, metadata };
    const protobuf = async (timers: Timers) => encodeProtobufList(head, await this.items(objects, timers));
    return { ...this.json.list(objects, metadata), negotiated: { protobuf } };
  }

  watchEvent(type: WatchEventType, object: CachedObject): Uint8Array {
    if (this.shape.item !== undefined) return encodeWatchFrame(type, this.shape.item(object));
    const known = frames.get(object);
    if (known?.type === type) return known.frame;
    const frame = encodeWatchFrame(type, object.object);
    frames.set(object, { type, frame });
    return frame;
  }

  watchError(status: Status): Uint8Array {
    return encodeWatchFrame('ERROR', status);
  }

  private async items(objects: readonly CachedObject[], timers: Timers): Promise<Uint8Array[]> {
    const shared = this.shape.item === undefined ? messages : undefined;
    const items: Uint8Array[] = [];
    let sliceBytes = 0;
    for (const object of objects) {
      if (sliceBytes >= sliceBytesMax) {
        await new Promise<void>((resolve) => timers.soon(resolve));
        sliceBytes = 0;
      }
      let message = shared?.get(object);
      if (message === undefined) {
        message = encodeProtobufMessage(this.shaped(object));
        shared?.set(object, message);
        sliceBytes += object.size;
      }
      items.push(message);
    }
    return items;
  }

  private shaped(object: CachedObject): KindedObject {
    return this.shape.item?.(object) ?? object.object;
  }
}
