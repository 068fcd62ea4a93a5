// Converts a record that the API returned to the format of seed files, without changing a byte.

/** @param {string} text */
function toBase64(text) {
  return btoa(Array.from(new TextEncoder().encode(text), (byte) => String.fromCharCode(byte)).join(""));
}

/**
 * @param {"key" | "value"} name
 * @param {KafkaRecord | RecordHeader} source
 * @param {boolean} mayHaveSubject
 */
function exactField(name, source, mayHaveSubject = false) {
  const [text, base64] = [source[name], source[`${name}_base64`]];
  if (base64 !== undefined) return { [`${name}_base64`]: base64 };
  // A load would encode text under the topic's subject, and takes U+FFFD for a sign of damage.
  const needsBase64 = typeof text === "string" && (mayHaveSubject || text.includes("\ufffd"));
  return needsBase64 ? { [`${name}_base64`]: toBase64(text) } : { [name]: text };
}

/**
 * Returns the key, value and headers of a record that is not truncated.
 * @param {KafkaRecord} r
 * @param {{key: boolean, value: boolean}} mayHaveSubject in the topic that gets the record
 */
export function envelope(r, mayHaveSubject) {
  const headers = r.headers.map((h) => ({ ...exactField("key", h), ...exactField("value", h) }));
  return {
    ...exactField("key", r, mayHaveSubject.key),
    ...exactField("value", r, mayHaveSubject.value),
    headers: headers.length ? headers : undefined,
  };
}
