package access

const RenewalsPerLifetime = renewalsPerLifetime
