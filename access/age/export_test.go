package age

const NewFor = newFor
