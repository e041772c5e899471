package api

// FarmHeader holds the secret by which a farm proves itself to one of its wikis.
const FarmHeader = "Erwik-Farm"
