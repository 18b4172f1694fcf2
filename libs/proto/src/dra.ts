/** What a kubelet asks of the drivers of dynamic resources, v1. */
export * from './generated/plugins/dra/v1/api.ts';
