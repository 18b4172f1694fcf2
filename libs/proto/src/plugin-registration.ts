/** How plugins register with a kubelet. */
export * from './generated/plugins/registration/v1/api.ts';
