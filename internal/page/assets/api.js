// The page's client of the HTTP API.

export class ApiError extends Error {
  /** @param {number} status 0 if there was no response @param {string} message */
  constructor(status, message) {
    super(message);
    this.status = status;
  }
}

/**
 * A template tag that escapes each value for use in a URL.
 * @param {TemplateStringsArray} parts @param {(string | number)[]} values
 */
export function path(parts, ...values) {
  return String.raw(parts, ...values.map(encodeURIComponent));
}

/**
 * Stores the token for this browser tab. A cookie would also be sent to other ports of the host.
 * @param {string} token
 */
export function setToken(token) {
  sessionStorage.setItem("token", token);
}

/** @param {string} method @param {string} resource @param {object} [body] */
export async function request(method, resource, body) {
  const headers = new Headers({ "Content-Type": "application/json" });
  const token = sessionStorage.getItem("token");
  if (token && /^[!-~]+$/.test(token)) headers.set("Authorization", `Bearer ${token}`);
  const response = await fetch(`api/v1/${resource}`, { method, headers, body: JSON.stringify(body) }).catch(() => {
    throw new ApiError(0, "Cannot reach fakekafka. The page reconnects when it runs again.");
  });
  if (response.status === 401) throw new ApiError(401, "The token is missing or wrong.");
  if (!response.ok) throw new ApiError(response.status, (await response.json()).error);
  return response;
}

/** @template T @param {string} resource @returns {Promise<T>} */
export async function get(resource) {
  return (await request("GET", resource)).json();
}

/** @param {string} resource @param {object} body */
export function post(resource, body = {}) {
  return request("POST", resource, body);
}
