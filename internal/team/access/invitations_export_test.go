package access

const LinkTTL, SetupTTL = linkTTL, setupTTL
