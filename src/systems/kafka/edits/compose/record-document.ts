import { readDocument } from "./read-document";
import { copyDocument, newDocument } from "./write-document";

/** The entry of the bundle with the encoders, which is loaded with the first document. */
export const recordDocuments = { create: newDocument, copy: copyDocument, read: readDocument } as const;
