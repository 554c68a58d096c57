import { addFolder, readFolderStorage, removeFolder } from './changeFolder';
import { changeFile, listFiles, readFile, writeFile } from './files';

export const FOLDER_HANDLERS = {
  addFolder,
  removeFolder,
  folderStorage: readFolderStorage,
  listFiles,
  readFile,
  writeFile,
  changeFile,
};
