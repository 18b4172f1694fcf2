/** Reads the files that users name. It loads the YAML parser, and no service. */
export { contentOf, selfContained, withContents } from './spec-files/file-contents.driver.ts';
export { bytesOf, documentsOf, firstDocumentOf, textOf } from './spec-files/user-files.driver.ts';
