// The state of a view in the URL, which has the form #/SECTION?name=NAME&search=TEXT.

export function parseURL() {
  const [section, ...query] = location.hash.slice(2).split("?");
  return { section, params: new URLSearchParams(query.join("?")) };
}

/**
 * Sets a parameter, or removes it if the value is empty. It adds no entry to the history.
 * @param {string} name @param {string} value
 */
export function setParam(name, value) {
  const { section, params } = parseURL();
  if (value) params.set(name, value);
  else params.delete(name);
  history.replaceState(null, "", `#/${section}?${params}`.replace(/\?$/, ""));
}

/**
 * Sets a control from a parameter, and the parameter whenever the user changes the control.
 * @template {HTMLInputElement | HTMLSelectElement} T
 * @param {string} name @param {T} control
 */
export function keptInURL(name, control) {
  const initial = control.value;
  control.name = name;
  control.value = parseURL().params.get(name) ?? initial;
  control.value ||= initial; // the URL may name an option that does not exist
  control.addEventListener("input", () => setParam(name, control.value === initial ? "" : control.value));
  return control;
}
