import { readElements, TYPE } from "./elements";
import { joinElements } from "./write";

/** A document with its fields ordered by name at every level. The items of an array have their indexes as names, so they keep their meaning. */
export const sortFields = (document: Buffer): Buffer =>
  joinElements(
    readElements(document)
      .map((field) =>
        field.type === TYPE.document || field.type === TYPE.array
          ? { ...field, bytes: sortFields(field.bytes) }
          : field,
      )
      .sort((one, other) => one.name.compare(other.name)),
  );
