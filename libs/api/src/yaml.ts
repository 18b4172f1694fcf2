/** YAML as Kubernetes reads it, for everything that the product reads as YAML. A door of its own: the parser is large. */
export {
  ConfigurationFault,
  type ConfigurationKind,
  decodeConfiguration,
  parseConfiguration,
  WrongKindFault,
} from './yaml/decode-configuration.ts';
export { pasteProblem } from './yaml/pasted-yaml.ts';
export {
  checkSpaces,
  readYaml,
  readYamlBody,
  readYamlDocuments,
} from './yaml/read-yaml.ts';
export type { LocatedYamlDocument, RepeatedKey, YamlDocument } from './yaml/yaml-document.ts';
