package api

// FarmHeader holds the secret by which a farm proves itself to one of its wikis.
const FarmHeader = "Erwik-Farm"

// UnpaidHeader tells a wiki whether its owner lacks credits: "true" or "false". The farm sends it with unsafe methods.
const UnpaidHeader = "Erwik-Unpaid"
