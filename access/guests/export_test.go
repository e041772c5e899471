package guests

const MaxPerMaker = maxPerMaker
