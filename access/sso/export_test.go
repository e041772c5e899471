package sso

const RenewalsPerLifetime = renewalsPerLifetime
