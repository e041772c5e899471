package invitations

const LinkTTL, SetupTTL = linkTTL, setupTTL
