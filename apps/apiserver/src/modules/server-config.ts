import { CONFIG, type Token } from '@orrery/service';
import type { ApiServerConfig } from '../config/api-server-config.ts';

/** `CONFIG`, with the API server's type. */
export const SERVER_CONFIG: Token<ApiServerConfig> = CONFIG;

export const httpsPortDefault = 6443;
