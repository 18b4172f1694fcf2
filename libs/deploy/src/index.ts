/** Manifests, keys and images for a cluster whose services are deployed separately. */
export { currentState, existingState, type State } from './directory/deployment-state.driver.ts';
export {
  dropLeafCertificates,
  type LiveFiles,
  recordImages,
  recordLogins,
  recordStorageReplicas,
  writtenReplicas,
} from './directory/later-choices.driver.ts';
export { projectFilesOf } from './directory/project-files.driver.ts';
export { writeDeployment } from './directory/write-deployment.driver.ts';
export { writeFiles } from './directory/write-files.driver.ts';
export { helloImages } from './images/hello-images.ts';
export { imageRecipes } from './images/image-recipes.driver.ts';
export { machineProgramFiles } from './images/machine-program.driver.ts';
export { sbomFile } from './images/program-files.driver.ts';
export { writeImages } from './images/write-images.driver.ts';
export { composeLabels } from './manifests/compose.ts';
export { baseFiles } from './manifests/kustomizations.ts';
export { type Command, choicesOf, defaultFlags, registryOf } from './plan/choices.ts';
export {
  chosenComponents,
  components,
  configFolder,
  type DeployedService,
  imageOf,
  liveLabel,
  localRegistry,
  ports,
  possibleMembers,
} from './plan/components.ts';
export { partsOf } from './plan/configuration.ts';
export { deployedService } from './plan/deployed-service.ts';
export {
  accountOwnerOf,
  firstPasswords,
  identityOf,
  type Logins,
  loginOf,
  loginsOf,
  type Passwords,
} from './plan/logins.ts';
