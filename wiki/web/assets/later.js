// Starts the script in the template before this one. A deferred script runs once the style sheet has arrived, so on a slow
// line the large script takes no bandwidth from what the text is waiting for.
"use strict";

(function () {
  const template = /** @type {HTMLTemplateElement} */ (document.currentScript?.previousElementSibling);
  const [script] = document.importNode(template.content, true).querySelectorAll("script");
  script.async = true; // which tells it that DOMContentLoaded may be over
  template.replaceWith(script);
})();
