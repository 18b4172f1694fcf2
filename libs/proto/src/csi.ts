/** The Container Storage Interface v1. */
export * from './generated/plugins/csi/v1/csi.ts';
