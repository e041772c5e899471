// Takes the #fragment of an app's address through the login. Redirects have brought it here, but a form would drop it.
"use strict";

{
  const next = new URLSearchParams(location.search).get("next") ?? "";
  if (next.startsWith("/-/apps/login?") && location.hash) {
    const withFragment = next + "&" + new URLSearchParams({ fragment: location.hash.slice(1) }).toString();
    for (const field of /** @type {NodeListOf<HTMLInputElement>} */ (document.querySelectorAll("main input[name=next]"))) {
      field.value = withFragment;
    }
    for (const link of /** @type {NodeListOf<HTMLAnchorElement>} */ (document.querySelectorAll("main a[href^='/-/login/oidc']"))) {
      link.search = new URLSearchParams({ next: withFragment }).toString();
    }
  }
}
