/** Manifests, keys and images for a cluster whose services are deployed separately. */
export { readState } from './directory/deployment-state.driver.ts';
export { projectFilesOf } from './directory/project-files.driver.ts';
export { recordStorageReplicas } from './directory/storage-replicas.driver.ts';
export { writeDeployment } from './directory/write-deployment.driver.ts';
export { writeFiles } from './directory/write-files.driver.ts';
export { helloImages } from './images/hello-images.ts';
export { imageRecipes, sbomFile } from './images/image-recipes.driver.ts';
export { machineProgramFiles } from './images/machine-program.driver.ts';
export { writeImages } from './images/write-images.driver.ts';
export { baseFiles } from './manifests/kustomizations.ts';
export { type Command, choicesOf, defaultFlags, registryOf } from './plan/choices.ts';
export { chosenComponents, components, type DeployedService, imageOf, localRegistry } from './plan/components.ts';
export { partsOf } from './plan/configuration.ts';
export { deployedService } from './plan/deployed-service.ts';
