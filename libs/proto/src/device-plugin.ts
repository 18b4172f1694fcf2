/** The API of device plugins, v1beta1. */
export * from './generated/plugins/deviceplugin/v1beta1/api.ts';
