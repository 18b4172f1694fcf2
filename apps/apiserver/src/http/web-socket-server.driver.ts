import { WebSocketServer } from 'ws';

/** A watching client has nothing to say. */
const receivedBytesMax = 4 * 1024;

export const webSocketServer = new WebSocketServer({ noServer: true, maxPayload: receivedBytesMax });
