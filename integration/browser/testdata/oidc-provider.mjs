// An OpenID provider for TestBrowserOIDC. Arguments: the module of oidc-provider, a port, the wiki's callback.
// Whoever follows the link on its login page is the person "4711".
const [module, port, callback] = process.argv.slice(2);
const { default: Provider } = await import(module);

const provider = new Provider("http://127.0.0.1:" + port, {
  clients: [{ client_id: "wiki", client_secret: "client secret", redirect_uris: [callback] }],
  pkce: { required: () => true },
  features: { // its own pages load fonts from the internet
    devInteractions: { enabled: false },
    rpInitiatedLogout: {
      logoutSource: (ctx, form) => { ctx.body = form + '<button id="out" form="op.logoutForm" name="logout" value="yes">Log out</button>'; },
      postLogoutSuccessSource: (ctx) => { ctx.body = '<p id="gone">Logged out</p>'; },
    },
  },
  renderError: (ctx, out) => { ctx.body = out; },
  claims: { profile: ["preferred_username"], email: ["email", "email_verified"], teams: ["teams"] },
  findAccount: (_, sub) => ({
    accountId: sub,
    claims: () => ({ sub, preferred_username: "ann", email: "ann@example.org", email_verified: true, teams: ["board"] }),
  }),
});

provider.use(async (ctx, next) => {
  if (!ctx.path.startsWith("/interaction/")) return next();
  if (!ctx.query.as) {
    ctx.body = '<a id="login" href="?as=4711">Log in</a>';
    return;
  }
  const { params } = await provider.interactionDetails(ctx.req, ctx.res);
  const grant = new provider.Grant({ accountId: ctx.query.as, clientId: params.client_id });
  grant.addOIDCScope(params.scope);
  ctx.redirect(await provider.interactionResult(ctx.req, ctx.res, { login: { accountId: ctx.query.as }, consent: { grantId: await grant.save() } }));
});
provider.listen(Number(port), "127.0.0.1");
