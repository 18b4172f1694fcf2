import { lingerMax } from '@orrery/runtime';
import { WebSocketServer } from 'ws';

/** A watching client has nothing to say. */
const receivedBytesMax = 4 * 1024;

const options = { noServer: true, maxPayload: receivedBytesMax, closeTimeout: lingerMax };

export const webSocketServer = new WebSocketServer(options);
